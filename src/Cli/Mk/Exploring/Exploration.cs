using MiniKube.Cli.Mk.Exploring.Reports;
using MiniKube.Testing;
using MiniKube.Testing.Connecting;
using MiniKube.Testing.Exploring;
using MiniKube.Testing.Objects;

namespace MiniKube.Cli.Mk.Exploring;

/// <summary>What the command line asks for, with all its files read.</summary>
internal sealed record ExploreInput(LocalProgram Program, TestClusterOptions Cluster, ExploreOptions Options, RepeatLine Repeat)
{
    public IReadOnlyList<Manifest> Install { get; init; } = [];

    public IReadOnlyList<IScenarioStep> Steps { get; init; } = [];

    public IReadOnlyList<(string File, string Text)> PodRules { get; init; } = [];
}

/// <summary>Installs an operator in a test cluster, and runs the library's search on it.</summary>
internal sealed class Exploration(ExploreInput input, ProgressPrinter progress, TimeProvider time)
{
    private readonly List<string> _notices = [];
    private readonly SecretValues _secrets = HiddenValues.Of(input.Program.Environment.Values,
        [.. input.Install, .. input.Steps.OfType<ManifestStep>().SelectMany(step => step.File.Objects)]);

    /// <summary>However it ends, the clusters, their host and their files are gone.</summary>
    public async Task<SearchReport> RunAsync(CancellationToken cancellationToken)
    {
        var report = new SearchReport(Path.GetFileName(input.Program.Program), time.GetUtcNow());
        try
        {
            report = report with { Result = await SearchAsync(cancellationToken), Ignored = input.Options.Ignore };
        }
        catch (Exception e) when (e is TestClusterException or TimeoutException or ArgumentException
            || cancellationToken.IsCancellationRequested)
        {
            var message = e.Message.Replace("workloads; choose one of", "workloads; choose one with --workload", StringComparison.Ordinal);
            report = report with { Error = _secrets.Hide(message), FailedRun = (e as TestClusterException)?.Run ?? RunRecord.Empty };
        }
        finally
        {
            await HostProcess.StopSharedAsync();
        }

        // Ctrl-C also reaches the host, and the errors that follow from that are not a result.
        cancellationToken.ThrowIfCancellationRequested();
        return report with { Duration = time.GetUtcNow() - report.StartedAt, Notices = _notices };
    }

    private async Task<ExploreResult> SearchAsync(CancellationToken cancellationToken)
    {
        TestingHost.Locate();
        progress.Line($"Installing {Report.Count(input.Install.Count, "object")}");
        await using var cluster = await TestCluster.StartAsync(input.Cluster, cancellationToken);
        foreach (var (file, text) in input.PodRules) await AddPodRulesAsync(cluster, file, text, cancellationToken);
        var plan = InstallPlan.For(await cluster.SortAsync(input.Install, cancellationToken), input.Program.Namespace);
        var unknown = await cluster.InstallAsync(plan, input.Program.Namespace, cancellationToken);
        Notice("Left out, because nothing defines their kinds", unknown);
        Notice("Left out, because these hooks of Helm are not for an install or need a container", plan.Hooks);
        Notice("Left out, because another workload would serve them",
            await UnservedExtensions.RemoveAsync(cluster, plan, input.Program, cancellationToken));
        Notice("Applied when the operator runs, because they need its webhook", plan.Deferred);
        var steps = await StepsAsync(cluster, plan, cancellationToken);
        var options = input.Options with
        {
            Progress = progress.Show,
            Notice = Notice,
            Secrets = _secrets,
            Wording = new Wording(ExploreFlags.NameOf, "To repeat it", fault => input.Repeat.For(fault, _secrets.Hide)),
        };
        return await cluster.ExploreAsync(OperatorOf(plan), (run, stop) => Scenario.RunAsync(steps, run, stop), options, cancellationToken);
    }

    private static async Task AddPodRulesAsync(TestCluster cluster, string file, string text, CancellationToken cancellationToken)
    {
        try
        {
            await cluster.AddPodRulesAsync(text, cancellationToken);
        }
        catch (TestClusterException e)
        {
            throw new TestClusterException($"{file}: {e.Message}", e);
        }
    }

    private async Task<List<IScenarioStep>> StepsAsync(TestCluster cluster, InstallPlan plan, CancellationToken cancellationToken)
    {
        List<IScenarioStep> steps = plan.Deferred is [] ? []
            : [new ManifestStep(new("the rest of the install", plan.Deferred), input.Program.Namespace)];
        foreach (var step in input.Steps)
        {
            steps.Add(step is not ManifestStep { File: var file } ? step
                : new ManifestStep(file with { Objects = await cluster.SortAsync(file.Objects, cancellationToken) }));
        }

        foreach (var (index, step) in steps.Index()) progress.Line($"Step {index + 1}: {_secrets.Hide(step.Description)}");
        return steps;
    }

    private TestOperator OperatorOf(InstallPlan plan)
    {
        var program = input.Program;
        if (plan.HasWorkload || program is not { Workload: null, Container: null }) return TestOperator.FromLocalProgram(program);
        if (program.Answers.Count > 0)
            throw new CommandException("--answer needs the operator's workload, such as its Deployment, but the manifests have none");
        Notice("The manifests have no workload, so the program runs as an administrator with KUBECONFIG set, on this machine's network. "
            + "If it listens on a fixed port, turn that off or add --parallelism 1.");
        return TestOperator.FromCommand(kubeconfig => ProgramWithoutPod.Describe(program, kubeconfig));
    }

    private void Notice(string what, IReadOnlyList<Manifest> objects)
    {
        if (objects.Count > 0) Notice($"{what}: {string.Join(", ", objects)}");
    }

    private void Notice(string text)
    {
        _notices.Add(text);
        progress.Line($"Note: {text}");
    }
}
