using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Scheduling;

namespace MiniKube.ControlPlane.ApiServer.Authorization.Bootstrap;

/// <summary>The namespaces that every cluster has.</summary>
public sealed class SystemNamespaces(IObjectReader objects, IObjectWriter writer) : IStartupTask
{
    /// <summary>They always exist, and only the last can be deleted.</summary>
    public static readonly IReadOnlyList<string> Names = ["default", "kube-system", "kube-public", "kube-node-lease"];

    public string Name => "start-system-namespaces-controller";

    public Task RunAsync(CancellationToken cancellationToken) => Task.WhenAll(Names.Select(name => EnsureAsync(name, cancellationToken)));

    private async Task EnsureAsync(string name, CancellationToken cancellationToken)
    {
        var descriptor = objects.Resource("", "namespaces");
        if (await objects.FindAsync(descriptor, "", name, cancellationToken) is not null) return;
        var ns = new Namespace { ApiVersion = "v1", Kind = "Namespace", Metadata = new ObjectMeta { Name = name } };
        await StartupWrites.CreateOnceAsync(writer, descriptor, ApiObject.Of(ns), cancellationToken);
    }
}

/// <summary>The two priority classes of the cluster's own pods.</summary>
public sealed class SystemPriorityClasses(IObjectReader objects, IObjectWriter writer) : IStartupTask
{
    public string Name => "scheduling/bootstrap-system-priority-classes";

    public Task RunAsync(CancellationToken cancellationToken) => Task.WhenAll(
        EnsureAsync("system-node-critical", 2_000_001_000,
            "Used for system critical pods that must not be moved from their current node.", cancellationToken),
        EnsureAsync("system-cluster-critical", 2_000_000_000,
            "Used for system critical pods that must run in the cluster, but can be moved to another node if necessary.",
            cancellationToken));

    private async Task EnsureAsync(string name, int value, string description, CancellationToken cancellationToken)
    {
        var descriptor = objects.Resource("scheduling.k8s.io", "priorityclasses");
        if (await objects.FindAsync(descriptor, "", name, cancellationToken) is not null) return;
        var priority = new PriorityClass
        {
            ApiVersion = "scheduling.k8s.io/v1",
            Kind = "PriorityClass",
            Metadata = new ObjectMeta { Name = name },
            Value = value,
            Description = description,
        };
        await StartupWrites.CreateOnceAsync(writer, descriptor, ApiObject.Of(priority), cancellationToken);
    }
}

internal static class StartupWrites
{
    /// <summary>Creates the object unless it exists already, perhaps created by another server.</summary>
    public static async Task CreateOnceAsync(IObjectWriter writer, ResourceDescriptor descriptor, ApiObject obj,
        CancellationToken cancellationToken)
    {
        try
        {
            await writer.CreateAsync(null, descriptor, obj, cancellationToken);
        }
        catch (StatusException e) when (e.IsAlreadyExists)
        {
            // It exists already.
        }
    }
}
