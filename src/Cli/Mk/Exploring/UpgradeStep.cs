using MiniKube.Testing;
using MiniKube.Testing.Objects;

namespace MiniKube.Cli.Mk.Exploring;

/// <summary>The last step of a scenario that tries an upgrade. As in a real cluster, the manifests change while the old program is still
/// running.</summary>
/// <param name="Namespace">That of the objects that name none.</param>
internal sealed record UpgradeStep(InstallPlan Old, InstalledRelease Next, string? Namespace) : IScenarioStep
{
    private readonly ReleaseObjects _old = ObjectsOf(Old, Namespace), _next = ObjectsOf(Next.Plan, Namespace);

    public string Description => "upgrade the operator";

    public async Task RunAsync(TestCluster cluster, CancellationToken cancellationToken)
    {
        await cluster.UpgradeAsync(_old, Next.Plan.First, cancellationToken);
        await cluster.PruneAsync(_old.DroppedBy(_next), Namespace, cancellationToken);
        await cluster.UpgradeAsync(_old, Next.Plan.Webhooks, cancellationToken);
        await cluster.SearchRun!.UpgradeOperatorAsync(cancellationToken);
        await cluster.UpgradeAsync(_old, Next.Plan.Deferred, cancellationToken);
    }

    private static ReleaseObjects ObjectsOf(InstallPlan plan, string? namespaceName) =>
        new([.. plan.First, .. plan.Webhooks, .. plan.Deferred], namespaceName);
}
