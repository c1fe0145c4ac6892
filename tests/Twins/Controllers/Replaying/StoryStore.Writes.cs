using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Admission.PodSecurity;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Registry;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Twins.Tests.Controllers.Replaying;

/// <summary>
/// Writes take the steps of <see cref="ObjectRegistry"/>, with the API server's own defaults, strategies, validation and rules of deletion.
/// Names and UIDs are the same in every run, and there are no managed fields.
/// </summary>
internal sealed partial class StoryStore : IObjectWriter
{
    private readonly Random _random = new(1);

    private readonly AdmissionGate _admission =
        new([new StorageObjectInUseProtection()], [new PodSecurityPlugin(new PodSecurityConfiguration(), time, NullLogger.Instance)]);

    public async Task<ApiObject> CreateAsync(RequestContext c, ApiObject o)
    {
        var metadata = o.Metadata;
        if (c.Resource.Namespaced) metadata.Namespace = c.Namespace;
        if (metadata.Name.Length == 0) metadata.Name = metadata.GenerateName + _random.GetString("bcdfghjklmnpqrstvwxz2456789", 5);
        metadata.Uid = new Guid(_random.GetHexString(32)).ToString();
        metadata.CreationTimestamp = ObjectMetadata.Timestamp(time.GetUtcNow());
        c.Name = metadata.Name;
        SetKind(c, o);
        if (c.Resource.Resource != "events") await PrepareForCreateAsync(c, o);
        return Find(c.Resource, c.Namespace, c.Name) is null
            ? Commit(c, "ADDED", o)
            : throw ApiErrors.AlreadyExists(DocumentRules.Name(c.Resource), c.Name);
    }

    /// <param name="change">Makes the new object from a copy of the old one.</param>
    /// <param name="isRaw">Whether the server itself writes, so that the strategy does not prepare the object.</param>
    public ApiObject Update(RequestContext c, Func<ApiObject, ApiObject> change, bool isRaw = false)
    {
        var old = Get(c);
        var o = change(Get(c));
        if (c.Resource.Resource == "events") return Commit(c, "MODIFIED", o);
        Check(c, old, o.Metadata.Uid, o.Metadata.ResourceVersion);
        SetKind(c, o);
        foreach (var member in (string[])["resourceVersion", "uid", "generation", "creationTimestamp", "deletionTimestamp"])
            o.Metadata.CopyFrom(old.Metadata, member);
        DocumentRules.Receive(c, o, old);
        var strategy = c.Resource.Strategy;
        if (!isRaw)
        {
            strategy.DropDisabledFields(c, o, old);
            if (c.Subresource.Length == 0) strategy.PrepareForUpdate(c, o, old);
            else strategy.PrepareForSubresourceUpdate(c, c.Subresource, o, old);
        }

        DocumentRules.ValidateUpdate(c, o, old);
        o.Normalize(c.Resource.Schema);
        strategy.PrepareForStorage(o, old);
        if (old.Metadata.IsBeingDeleted && DeleteSteps.IsRemovable(c, o))
        {
            Commit(c, "DELETED", old);
            return o;
        }

        return o.HasSameContent(old) ? o : Commit(c, "MODIFIED", o);
    }

    public ApiObject Delete(RequestContext c, DeleteOptions options)
    {
        var old = Get(c);
        Check(c, old, options.Preconditions?.Uid, options.Preconditions?.ResourceVersion);
        var o = Get(c);
        var step = DeleteSteps.Plan(c, o, options, time.GetUtcNow());
        if (step != DeleteStep.Remove && !o.HasSameContent(old)) Commit(c, "MODIFIED", o);
        return step == DeleteStep.Mark ? o : Commit(c, "DELETED", step == DeleteStep.Remove ? old : o);
    }

    async ValueTask<ApiObject> IObjectWriter.CreateAsync(RequestContext? cause, ResourceDescriptor resource, ApiObject obj,
        CancellationToken cancellationToken) => await CreateAsync(Context(resource, obj.Metadata.Namespace, ""), obj);

    ValueTask<ApiObject> IObjectWriter.UpdateAsync(RequestContext? cause, ResourceDescriptor resource, string ns, string name,
        Action<ApiObject> change, CancellationToken cancellationToken, string subresource)
    {
        return new(Update(Context(resource, ns, name, subresource), Changed, isRaw: true));

        ApiObject Changed(ApiObject o)
        {
            change(o);
            return o;
        }
    }

    ValueTask IObjectWriter.ApplyStatusAsync(ResourceDescriptor resource, ApiObject configuration, string manager,
        CancellationToken cancellationToken) => throw new NotSupportedException("A story has no managed fields.");

    ValueTask IObjectWriter.DeleteAsync(RequestContext? cause, ResourceDescriptor resource, string ns, string name, DeleteOptions? options,
        CancellationToken cancellationToken)
    {
        Delete(Context(resource, ns, name), options ?? new DeleteOptions());
        return ValueTask.CompletedTask;
    }

    private static void SetKind(RequestContext c, ApiObject o)
    {
        var document = o.Edit();
        document["apiVersion"] = c.Resource.GroupVersion;
        document["kind"] = c.Resource.Kind;
    }

    private static void Check(RequestContext c, ApiObject old, string? uid, string? version)
    {
        var isAnotherObject = !string.IsNullOrEmpty(uid) && uid != old.Metadata.Uid;
        var isAnotherVersion = !string.IsNullOrEmpty(version) && version != old.Metadata.ResourceVersion;
        if (isAnotherObject || isAnotherVersion) throw ApiErrors.Conflict(DocumentRules.Name(c.Resource), c.Name);
    }

    private async Task PrepareForCreateAsync(RequestContext c, ApiObject o)
    {
        DocumentRules.Initialize(c, o);
        DocumentRules.Receive(c, o, null);
        await _admission.MutateAsync(c, AdmissionOperation.Create, o, null, CancellationToken.None);
        if (c.Resource.Resource == "services") AssignAddress(o);
        c.Resource.Strategy.DropDisabledFields(c, o, null);
        c.Resource.Strategy.PrepareForCreate(c, o);
        DocumentRules.ValidateCreate(c, o);
        if (c.Resource.Resource == "pods") await _admission.ValidateAsync(c, AdmissionOperation.Create, o, null, CancellationToken.None);
        o.Normalize(c.Resource.Schema);
        c.Resource.Strategy.PrepareForStorage(o, null);
    }

    /// <summary>A story has only one Service.</summary>
    private static void AssignAddress(ApiObject service)
    {
        var spec = service.Edit()["spec"]!;
        var address = (string?)spec["clusterIP"] ?? "10.96.0.9";
        spec["clusterIP"] = address;
        spec["clusterIPs"] = new JsonArray(address);
    }
}
