using MiniKube.Testing;
using MiniKube.Testing.Inputs;
using MiniKube.Testing.Objects;
using MiniKube.Testing.Reporting;

namespace MiniKube.Cli.Mk.Exploring;

/// <summary>What a search begins with. The caller disposes the cluster.</summary>
internal sealed record Installed(TestCluster Cluster, TestOperator Operator, IReadOnlyList<IScenarioStep> Steps)
{
    public SearchSubject Subject => new(Cluster, Operator, (run, stop) => Scenario.RunAsync(Steps, run, stop))
    {
        NextOperator = Steps.OfType<UpgradeStep>().SingleOrDefault()?.Next.Operator,
    };
}

/// <summary>A release as it has been installed, without the objects that were left out.</summary>
internal sealed record InstalledRelease(InstallPlan Plan, TestOperator Operator);

/// <summary>Starts the cluster of which each run gets a copy, and installs the operator's manifests in it.</summary>
internal sealed class Installer(ExploreInput input, Action<string> say, Action<string> notice, Action<string> waitingFor)
{
    private string? Namespace => input.Program.Namespace;

    public async Task<Installed> RunAsync(CancellationToken cancellationToken)
    {
        var release = new Release(input.Program, input.Install);
        var cluster = await TestCluster.StartAsync(input.Cluster, cancellationToken);
        try
        {
            foreach (var (file, text) in input.PodRules) await AddPodRulesAsync(cluster, file, text, cancellationToken);
            var first = await (input.From is { } old ? InstallAsync(cluster, old, " of the old release", cancellationToken)
                : InstallAsync(cluster, release, "", cancellationToken));
            var steps = await StepsAsync(cluster, first.Plan, cancellationToken);
            if (input.From is not null) steps.Add(new UpgradeStep(first.Plan, await TryAsync(release, cancellationToken), Namespace));
            return new(cluster, first.Operator, steps);
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <summary>An install in a cluster of its own shows the mistakes of the new manifests, and which objects must be left out. The
    /// workload is chosen there too, because at the upgrade, the workloads that the operator has created would be candidates.</summary>
    private async Task<InstalledRelease> TryAsync(Release release, CancellationToken cancellationToken)
    {
        await using var cluster = await TestCluster.StartAsync(input.Cluster, cancellationToken);
        var installed = await InstallAsync(cluster, release, " of the new release", cancellationToken);
        if (installed.Operator.Program is not { } program) return installed;
        await using var pod = await cluster.OpenPodAsync(program with { Answers = [] }, cancellationToken);
        var chosen = program with { Workload = pod.Container.Workload, Namespace = pod.Container.Namespace };
        return installed with { Operator = TestOperator.FromLocalProgram(chosen) };
    }

    private async Task<InstalledRelease> InstallAsync(TestCluster cluster, Release release, string which,
        CancellationToken cancellationToken)
    {
        say($"Installing {Report.Count(release.Install.Count, "object")}{which}");
        waitingFor("the manifests to be applied");
        cluster.WaitingFor = waitingFor;
        var plan = InstallPlan.For(await cluster.SortAsync(release.Install, cancellationToken), Namespace);
        var unknown = await cluster.InstallAsync(plan, Namespace, cancellationToken);
        Notice("Left out, because nothing defines their kinds", unknown);
        Notice("Left out, because these hooks of Helm are not for an install or need a container", plan.Hooks);
        var unserved = await UnservedExtensions.RemoveAsync(cluster, plan, release.Program, cancellationToken);
        Notice("Left out, because another workload would serve them", unserved);
        Notice("Applied when the operator runs, because they need its webhook", plan.Deferred);
        return new(plan with { First = [.. plan.First.Except(unknown).Except(unserved)], Webhooks = [.. plan.Webhooks.Except(unserved)] },
            OperatorOf(release.Program, plan));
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
        List<IScenarioStep> steps = plan.Deferred is [] ? [] : [new ManifestStep(new("the rest of the install", plan.Deferred), Namespace)];
        foreach (var step in input.Steps)
        {
            // Sorting also finds the objects that cannot be decoded.
            var sorted = step is ManifestStep manifests ? await cluster.SortAsync(manifests.File.Objects, cancellationToken) : [];
            steps.Add(step is ManifestStep { Deletes: true, File: var file } ? new ManifestStep(file with { Objects = sorted }) : step);
        }

        return steps;
    }

    private TestOperator OperatorOf(LocalProgram program, InstallPlan plan)
    {
        if (plan.HasWorkload || program is not { Workload: null, Container: null }) return TestOperator.FromLocalProgram(program);
        if (program.Answers.Count > 0)
            throw new CommandException("--answer needs the operator's workload, such as its Deployment, but the manifests have none");
        notice("The manifests have no workload, so the program runs as an administrator with KUBECONFIG set, on this machine's network. "
            + "If it listens on a fixed port, turn that off or add --parallelism 1.");
        return TestOperator.FromCommand(kubeconfig => ProgramWithoutPod.Describe(program, kubeconfig));
    }

    private void Notice(string what, IReadOnlyList<Manifest> objects)
    {
        if (objects.Count > 0) notice($"{what}: {string.Join(", ", objects)}");
    }
}
