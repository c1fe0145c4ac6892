using System.Collections.Concurrent;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.ControlPlane.ApiServer.Http.Pipeline;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Registry;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Hosting.Release;

namespace MiniKube.Testing.Host.Rehearsing;

internal enum Refuser
{
    /// <summary>Validation, or a plugin that has admitted the real pods. So the fault may be the copy's.</summary>
    Other,
    Quota,
    Webhook,
}

/// <summary>Why the API server has refused the last pod of an owner.</summary>
internal sealed record Refusal(string Workload, string Namespace, OwnerReference Owner, Refuser By, string Message)
{
    public Webhook? Webhook { get; init; }
}

/// <summary>The admission of the copy's API server. It treats a new pod as the real cluster would, and remembers who refuses it.</summary>
internal sealed class CopyAdmission : IAdmissionGate
{
    private readonly CacheReader _objects;
    private readonly AdmissionGate _plugins;
    private readonly AdmissionGate _quota;

    public CopyAdmission(ServerParts server)
    {
        var mutating = server.Services.GetRequiredService<IReadOnlyList<IMutatingAdmission>>();
        var isQuota = server.Services.GetRequiredService<IReadOnlyList<IValidatingAdmission>>()
            .ToLookup(plugin => plugin.Name == ResourceQuotaPlugin.PluginName);
        _objects = server.Storage.Reader;
        _plugins = new AdmissionGate(mutating, [.. isQuota[false]]);
        _quota = new AdmissionGate([], [.. isQuota[true]]);
        Webhooks = new StandInWebhooks(server);
    }

    public StandInWebhooks Webhooks { get; }

    /// <summary>By workload.</summary>
    public IReadOnlyDictionary<string, AdmittedSpec> Admitted { get; set; } = new Dictionary<string, AdmittedSpec>();

    /// <summary>A recent state of the copy, which says which claims have disks.</summary>
    public CopySnapshot? Volumes { get; set; }

    /// <summary>By the UID of the owner.</summary>
    public ConcurrentDictionary<string, Refusal> Refusals { get; } = new(StringComparer.Ordinal);

    public async ValueTask MutateAsync(RequestContext c, AdmissionOperation operation, ApiObject? obj, ApiObject? old,
        CancellationToken cancellationToken)
    {
        if (await FindCreationAsync(c, operation, obj, cancellationToken) is not { } creation)
        {
            await _plugins.MutateAsync(c, operation, obj, old, cancellationToken);
            return;
        }

        if (c.DryRun)
        {
            await Webhooks.NoteMatchesAsync(c, obj!, creation.Workload, cancellationToken);
            return;
        }

        var pod = obj!.As<Pod>();
        if (Admitted.TryGetValue(creation.Workload, out var admitted)) pod = pod with { Spec = admitted.ApplyTo(pod.Spec!) };
        if (HasDisk(pod, c.Namespace)) pod = DiskAttachment.WithGate(pod);
        obj.Set(pod);

        c.Features.Set(creation);
        await RunAsync(creation, _plugins.MutateAsync(c, operation, obj, old, cancellationToken));
    }

    public async ValueTask ValidateAsync(RequestContext c, AdmissionOperation operation, ApiObject? obj, ApiObject? old,
        CancellationToken cancellationToken)
    {
        if (await FindCreationAsync(c, operation, obj, cancellationToken) is not { } creation)
        {
            await _plugins.ValidateAsync(c, operation, obj, old, cancellationToken);
            await _quota.ValidateAsync(c, operation, obj, old, cancellationToken);
            return;
        }

        if (c.DryRun) return;
        await RunAsync(creation, _plugins.ValidateAsync(c, operation, obj, old, cancellationToken));
        if (await Webhooks.FindFailingAsync(c, obj!, cancellationToken) is { } webhook)
        {
            var message = $"failed calling webhook \"{webhook.Name}\"";
            Refusals[creation.Owner.Uid] = creation with { By = Refuser.Webhook, Message = message, Webhook = webhook };
            throw ApiErrors.InternalError(message);
        }

        await RunAsync(creation with { By = Refuser.Quota }, _quota.ValidateAsync(c, operation, obj, old, cancellationToken));
        Refusals.TryRemove(creation.Owner.Uid, out _);
    }

    /// <summary>Runs a request, and records a pod that is not valid. Validation is no part of admission.</summary>
    public async Task NoteInvalidPodAsync(Exchange exchange, Handler next)
    {
        var isInvalid = false;
        try
        {
            await next(exchange);
            isInvalid = exchange.Http.Response.StatusCode == StatusCodes.Status422UnprocessableEntity;
        }
        catch (StatusException e)
        {
            isInvalid = e.Status.Code == StatusCodes.Status422UnprocessableEntity;
            throw;
        }
        finally
        {
            if (isInvalid && exchange.Context?.Features.Get<Refusal>() is { } refusal) Refusals[refusal.Owner.Uid] = refusal;
        }
    }

    private bool HasDisk(Pod pod, string ns) =>
        Volumes?.DisksOf(pod with { Metadata = pod.Metadata! with { Namespace = ns } }).Any() == true;

    private async ValueTask RunAsync(Refusal possible, ValueTask admission)
    {
        try
        {
            await admission;
        }
        catch (StatusException e)
        {
            Refusals[possible.Owner.Uid] = possible with { Message = e.Message };
            throw;
        }
    }

    /// <summary>If the request creates a pod that has an owner, returns how its refusal would be recorded.</summary>
    private async ValueTask<Refusal?> FindCreationAsync(RequestContext c, AdmissionOperation operation, ApiObject? obj,
        CancellationToken cancellationToken)
    {
        if (operation != AdmissionOperation.Create || c is not { Resource.Resource: "pods", Subresource: "" }) return null;
        var pod = obj!.As<Pod>();
        if (CopySnapshot.OwnerReferenceOf(pod) is not { } owner) return null;

        var set = owner.Kind == "ReplicaSet" ? await FindReplicaSetAsync(c.Namespace, owner.Name, cancellationToken) : null;
        var workload = CopySnapshot.WorkloadOf(pod with { Metadata = pod.Metadata! with { Namespace = c.Namespace } }, set);
        return new Refusal(workload, c.Namespace, owner, Refuser.Other, $"the pod is not valid in Kubernetes {KubernetesVersion.Release}");
    }

    private async ValueTask<ReplicaSet?> FindReplicaSetAsync(string ns, string name, CancellationToken cancellationToken)
    {
        var sets = _objects.Resource("apps", "replicasets");
        return (await _objects.FindAsync(sets, ns, name, cancellationToken))?.As<ReplicaSet>();
    }
}
