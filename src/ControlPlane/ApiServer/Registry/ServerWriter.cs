using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Apply;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.ControlPlane.ApiServer.Registry;

/// <summary>Writes by the server itself, without authorization and admission.</summary>
public sealed class ServerWriter(ObjectRegistry registry, IObjectReader reader, IServiceProvider services, TimeProvider time)
    : IObjectWriter
{
    private const string Manager = "kube-apiserver";

    /// <summary><see cref="RequestContext.IsStrict"/> for writes that no request has caused.</summary>
    public bool IsStrict { get; init; } = true;

    /// <summary><see cref="RequestContext.HasGuards"/> for writes that no request has caused.</summary>
    public bool HasGuards { get; init; } = true;

    public async ValueTask<ApiObject> CreateAsync(RequestContext? cause, ResourceDescriptor resource, ApiObject obj,
        CancellationToken cancellationToken)
    {
        return await registry.CreateAsync(Context(cause, "create", resource, obj.Metadata.Namespace, "", ""), obj, NoAdmission.Instance,
            cancellationToken);
    }

    public async ValueTask<ApiObject> UpdateAsync(
        RequestContext? cause, ResourceDescriptor resource, string ns, string name, Action<ApiObject> change,
        CancellationToken cancellationToken, string subresource = "")
    {
        var request = new UpdateRequest
        {
            Namespace = ns,
            Name = name,
            KeepsVersion = true,
            Raw = true,
            Change = old =>
            {
                change(old!);
                return ValueTask.FromResult(old!);
            },
        };
        RequestContext context = Context(cause, "update", resource, ns, name, subresource);
        // The labels and annotations of a binding are copied to the pod, so the size limit of its namespace may apply.
        if (subresource == "binding" && cause is not null)
            (context.AdmittedNamespace, context.IsMutated) = (cause.AdmittedNamespace, cause.IsMutated);
        return (await registry.UpdateAsync(context, request, NoAdmission.Instance, cancellationToken)).Object;
    }

    public async ValueTask ApplyStatusAsync(ResourceDescriptor resource, ApiObject configuration, string manager,
        CancellationToken cancellationToken)
    {
        RequestContext context = Context(null, "patch", resource, configuration.Metadata.Namespace, configuration.Metadata.Name, "status");
        FieldWrite write = registry.Fields.Write(context) with { Manager = manager };
        var request = new UpdateRequest
        {
            Namespace = context.Namespace,
            Name = context.Name,
            KeepsVersion = true,
            ManagesFields = true,
            Change = old => new(new ApiObject(FieldManager.Apply(old!.Document, configuration.Document, write, force: true))),
        };
        await registry.UpdateAsync(context, request, NoAdmission.Instance, cancellationToken);
    }

    public async ValueTask DeleteAsync(RequestContext? cause, ResourceDescriptor resource, string ns, string name, DeleteOptions? options,
        CancellationToken cancellationToken) =>
            await registry.DeleteAsync(Context(cause, "delete", resource, ns, name, ""), ns, name, options ?? new DeleteOptions(),
                NoAdmission.Instance, cancellationToken);

    private RequestContext Context(RequestContext? cause, string verb, ResourceDescriptor resource, string ns, string name,
        string subresource) =>
            new()
            {
                User = cause?.User ?? UserInfo.ApiServer,
                Verb = verb,
                Resource = resource,
                Subresource = subresource,
                Namespace = ns,
                Name = name,
                DryRun = cause?.DryRun ?? false,
                IsStrict = cause?.IsStrict ?? IsStrict,
                HasGuards = HasGuards,
                FieldManager = Manager,
                Time = time,
                Objects = reader,
                Writer = this,
                Services = services,
            };
}
