using System.Reflection;
using MiniKube.EndToEnd.Tests.Machine;
using Xunit.Abstractions;
using Xunit.Sdk;

[assembly: TestFramework("MiniKube.EndToEnd.Tests.ScheduledFramework", "MiniKube.EndToEnd.Tests")]

namespace MiniKube.EndToEnd.Tests;

/// <summary>Runs the tests of the shared cluster by the <see cref="Schedule"/>, and all others as usual. By itself, xUnit never runs tests
/// that share a fixture side by side.</summary>
public sealed class ScheduledFramework(IMessageSink diagnostics) : XunitTestFramework(diagnostics)
{
    protected override ITestFrameworkExecutor CreateExecutor(AssemblyName assemblyName) =>
        new Executor(assemblyName, SourceInformationProvider, DiagnosticMessageSink);

    private sealed class Executor(AssemblyName name, ISourceInformationProvider sources, IMessageSink diagnostics)
        : XunitTestFrameworkExecutor(name, sources, diagnostics)
    {
        protected override void RunTestCases(IEnumerable<IXunitTestCase> testCases, IMessageSink executionMessageSink,
            ITestFrameworkExecutionOptions executionOptions)
        {
            using var runner = new AssemblyRunner(TestAssembly, testCases, DiagnosticMessageSink, executionMessageSink, executionOptions);
            runner.RunAsync().GetAwaiter().GetResult();
        }
    }

    private sealed class AssemblyRunner(ITestAssembly assembly, IEnumerable<IXunitTestCase> tests, IMessageSink diagnostics,
        IMessageSink results, ITestFrameworkExecutionOptions options)
        : XunitTestAssemblyRunner(assembly, tests, diagnostics, results, options)
    {
        protected override Task<RunSummary> RunTestCollectionAsync(IMessageBus messageBus, ITestCollection testCollection,
            IEnumerable<IXunitTestCase> testCases, CancellationTokenSource cancellationTokenSource) =>
            testCollection.DisplayName == ClusterCollection.Name
                ? new ClusterRunner(testCollection, testCases, DiagnosticMessageSink, messageBus, TestCaseOrderer, new(Aggregator),
                    cancellationTokenSource).RunAsync()
                : base.RunTestCollectionAsync(messageBus, testCollection, testCases, cancellationTokenSource);
    }

    private sealed class ClusterRunner(ITestCollection collection, IEnumerable<IXunitTestCase> tests, IMessageSink diagnostics,
        IMessageBus bus, ITestCaseOrderer orderer, ExceptionAggregator errors, CancellationTokenSource cancellation)
        : XunitTestCollectionRunner(collection, tests, diagnostics, bus, orderer, errors, cancellation)
    {
        protected override async Task<RunSummary> RunTestClassesAsync()
        {
            var cluster = (LocalClusterFixture)CollectionFixtureMappings[typeof(LocalClusterFixture)];
            var named = Schedule.Stages.SelectMany(stage => stage).SelectMany(lane => lane).ToHashSet();
            var inLanes = TestCases.Where(test => named.Contains(ClassOf(test)) && !IsAlone(test)).ToList();
            var total = new RunSummary();
            foreach (var stage in Schedule.Stages)
            {
                cluster.IsShared = stage.Length > 1;
                var lanes = stage.Select(lane => RunInOrderAsync(lane.SelectMany(type => inLanes.Where(test => ClassOf(test) == type))));
                foreach (var summary in await Task.WhenAll(lanes)) total.Aggregate(summary);
            }

            cluster.IsShared = false;
            total.Aggregate(await RunInOrderAsync(TestCases.Except(inLanes).OrderBy(test => ClassOf(test).Name, StringComparer.Ordinal)));
            return total;
        }

        private static Type ClassOf(IXunitTestCase test) => test.TestMethod.TestClass.Class.ToRuntimeType();

        private static bool IsAlone(IXunitTestCase test) => test.Method.ToRuntimeMethod().IsDefined(typeof(AloneAttribute));

        private async Task<RunSummary> RunInOrderAsync(IEnumerable<IXunitTestCase> lane)
        {
            var total = new RunSummary();
            foreach (var group in lane.GroupBy(ClassOf).TakeWhile(_ => !CancellationTokenSource.IsCancellationRequested))
            {
                var testClass = group.First().TestMethod.TestClass;
                total.Aggregate(await RunTestClassAsync(testClass, (IReflectionTypeInfo)testClass.Class, group));
            }

            return total;
        }
    }
}
