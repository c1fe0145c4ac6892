using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster.Addons;

namespace MiniKube.Machinery.Cluster.Lifecycle;

/// <summary>The add-ons that a start installs.</summary>
internal sealed partial class ClusterStarter
{
    /// <summary>Add-ons that have no node to run on are only reported.</summary>
    /// <param name="nodes">Completes when the nodes are Ready.</param>
    internal async Task InstallAddonsAsync(ProgramImage image, Task<ReadyNodes> nodes, bool isNew, CancellationToken cancellationToken)
    {
        // In a new cluster, all replicas would go to the first node that is Ready.
        if (isNew) await nodes.ConfigureAwait(false);
        await using var client = cluster.Connect();
        var installer = Installer(client, image);
        var applied = installer.ApplyAsync(cancellationToken);
        await Task.WhenAll(applied, nodes).ConfigureAwait(false);
        var lockedOut = (await nodes.ConfigureAwait(false)).LockedOut;
        IReadOnlyList<string> missing = [.. await applied.ConfigureAwait(false),
            .. lockedOut.Select(n => $"not waiting for their pods, because {n} is locked out but not deleted")];
        var own = Addon.All.Select(a => a.Name).Except(installer.NotOurs).ToList();
        if (_spec.MultiTenant) progress.Line("✓", "multi-tenant", "the limits for tenants are on");
        if (_spec.Disabled is { } disabled) progress.Line("✓", "disabled", string.Join(", ", disabled));
        if (_spec.IsDisabled(OptionalParts.Proxy)) progress.WarnOnce("add-ons", AddonReadiness.WithoutProxy);
        else if (missing.Count == 0 && own.Count > 0)
            missing = await progress.StepAsync("add-ons", WaitAsync,
                left => left.Count == 0 ? string.Join(", ", own) + " ready" : null).ConfigureAwait(false);
        foreach (var text in missing) progress.Lacks("add-ons", text);

        async Task<IReadOnlyList<string>> WaitAsync() =>
            await new AddonReadiness(cluster, client, image.Name, time) { Patience = cluster.Timeout, Skipped = installer.NotOurs }
                .WaitAsync(cancellationToken).ConfigureAwait(false) is [_, ..] absent ? absent
                : await installer.WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    private AddonInstaller Installer(KubeClient client, ProgramImage image) => new(client, image, _paths.Volumes, time)
    {
        ClusterDns = _spec.ClusterDns,
        HasLoadBalancers = _spec.CloudControllerManagers > 0 && !_spec.IsDisabled(OptionalParts.LoadBalancer),
        TimeLimit = cluster.Timeout,
        Disabled = _spec.Disabled ?? [],
        MultiTenant = _spec.MultiTenant,
        LoadBalancerPool = [_plan.Network.LoadBalancerCidr],
        Notify = progress.WarnOnce,
    };
}
