using System.Reflection;
using MiniKube.EndToEnd.Tests.Machine;
using Xunit.Sdk;
using Xunit.v3;

[assembly: TestFramework(typeof(MiniKube.EndToEnd.Tests.ScheduledFramework))]

namespace MiniKube.EndToEnd.Tests;

/// <summary>Runs the tests of the shared cluster by the <see cref="Schedule"/>, and all others as usual. By itself, xUnit never runs tests
/// that share a fixture side by side.</summary>
public sealed class ScheduledFramework : XunitTestFramework
{
    protected override ITestFrameworkExecutor CreateExecutor(Assembly assembly) =>
        new Executor(new XunitTestAssembly(assembly, configFilePath: null));

    private sealed class Executor(IXunitTestAssembly assembly) : XunitTestFrameworkExecutor(assembly)
    {
        public override async ValueTask RunTestCases(IReadOnlyCollection<IXunitTestCase> testCases, IMessageSink executionMessageSink,
            ITestFrameworkExecutionOptions executionOptions, CancellationToken cancellationToken) =>
            await new AssemblyRunner().Run(TestAssembly, testCases, executionMessageSink, executionOptions, cancellationToken);
    }

    private sealed class AssemblyRunner : XunitTestAssemblyRunner
    {
        protected override ValueTask<RunSummary> RunTestCollection(XunitTestAssemblyRunnerContext ctxt, IXunitTestCollection testCollection,
            IReadOnlyCollection<IXunitTestCase> testCases) =>
            testCollection.TestCollectionDisplayName == ClusterCollection.Name
                ? new ClusterRunner().Run(testCollection, testCases, ctxt.ExplicitOption, ctxt.MessageBus, ctxt.Aggregator.Clone(),
                    ctxt.CancellationTokenSource, ParallelMode.None, ctxt.Scheduler, ctxt.AssemblyFixtureMappings)
                : base.RunTestCollection(ctxt, testCollection, testCases);
    }

    private sealed class ClusterRunner : XunitTestCollectionRunner
    {
        protected override async ValueTask<RunSummary> RunTestClasses(XunitTestCollectionRunnerContext ctxt, Exception? exception)
        {
            // The cluster has not started, and xUnit fails every test with the reason.
            if (exception is not null) return await base.RunTestClasses(ctxt, exception);
            var cluster = (LocalClusterFixture)(await ctxt.CollectionFixtureMappings.GetFixture(typeof(LocalClusterFixture)))!;
            var named = Schedule.Stages.SelectMany(stage => stage).SelectMany(lane => lane).ToHashSet();
            var inLanes = ctxt.TestCases.Where(test => named.Contains(ClassOf(test)) && !IsAlone(test)).ToList();
            var total = new RunSummary();
            foreach (var stage in Schedule.Stages)
            {
                cluster.IsShared = stage.Length > 1;
                var lanes = stage.Select(lane => lane.SelectMany(type => inLanes.Where(test => ClassOf(test) == type)));
                foreach (var summary in await Task.WhenAll(lanes.Select(lane => RunInOrderAsync(ctxt, lane)))) total.Aggregate(summary);
            }

            cluster.IsShared = false;
            var others = ctxt.TestCases.Except(inLanes).OrderBy(test => ClassOf(test).Name, StringComparer.Ordinal);
            total.Aggregate(await RunInOrderAsync(ctxt, others));
            return total;
        }

        private static Type ClassOf(IXunitTestCase test) => test.TestClass.Class;

        private static bool IsAlone(IXunitTestCase test) => test.TestMethod.Method.IsDefined(typeof(AloneAttribute));

        private async Task<RunSummary> RunInOrderAsync(XunitTestCollectionRunnerContext context, IEnumerable<IXunitTestCase> lane)
        {
            var total = new RunSummary();
            foreach (var group in lane.GroupBy(ClassOf).TakeWhile(_ => !context.CancellationTokenSource.IsCancellationRequested))
                total.Aggregate(await RunTestClass(context, group.First().TestClass, [.. group]));
            return total;
        }
    }
}
