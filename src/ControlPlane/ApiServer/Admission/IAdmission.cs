using MiniKube.ControlPlane.ApiServer.Admission.Webhooks;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;

namespace MiniKube.ControlPlane.ApiServer.Admission;

/// <summary>The write to be admitted. On update the pair is (new, old); on delete only the old object is set, and is null for
/// collections. On a retried update the plugins run again with the fresh old object.</summary>
public sealed class AdmissionAttributes
{
    public required RequestContext Context { get; init; }

    public required AdmissionOperation Operation { get; init; }

    /// <summary>
    /// The incoming object; mutating plugins change it in place. On subresources such as binding it is the body, not the parent.
    /// </summary>
    public ApiObject? Object { get; init; }

    /// <summary>Must not be changed.</summary>
    public ApiObject? OldObject { get; init; }

    public UserInfo User => Context.User;

    public ResourceDescriptor Resource => Context.Resource;

    public string Subresource => Context.Subresource;

    public string Namespace => Context.Namespace;

    public string Name => Context.Name;

    /// <summary>The name in the path or, if that has none, in the object; empty if neither has one.</summary>
    public string ObjectName => Name.Length > 0 ? Name : Object?.Metadata.Name ?? "";

    /// <summary>The namespace for webhooks and policies. As in Kubernetes, a Namespace is in itself.</summary>
    public string ObjectNamespace => Resource is { Group: "", Resource: "namespaces" } ? ObjectName : Namespace;

    public bool DryRun => Context.DryRun;

    /// <summary>Whether the objects are those of the resource, and not the body of a subresource with a kind of its own.</summary>
    public bool HasWholeObject => Resource.Subresource(Subresource)?.Type is null or { Schema: null, Connects: false };

    /// <summary>Whether the mutating plugins have to run again. Null if no webhook or policy may change the object.</summary>
    internal Reinvocation? Reinvocation { get; set; }

    /// <summary>Those of the current step; null if it is not measured.</summary>
    internal AdmissionMetrics? Metrics { get; init; }

    /// <summary>What <see cref="ObjectChange.Present"/> has taken out of the object until the mutating plugins are done.</summary>
    internal ObjectMetadata? Withheld { get; set; }

    /// <summary>
    /// Whether the write is to this resource (<c>pods</c>) of the group, and to the resource itself unless a subresource is given.
    /// </summary>
    public bool Is(string group, string resource, string subresource = "") =>
        string.Equals(Resource.Group, group, StringComparison.Ordinal)
        && string.Equals(Resource.Resource, resource, StringComparison.Ordinal)
        && string.Equals(Subresource, subresource, StringComparison.Ordinal);
}

/// <summary>The name of a plugin, as in <c>--enable-admission-plugins</c>, and the operations it handles.</summary>
public interface IAdmissionPlugin
{
    string Name { get; }

    bool Handles(AdmissionOperation operation);
}

/// <summary>May change the incoming object before defaulting and validation. Throws <c>StatusException</c> to refuse.</summary>
public interface IMutatingAdmission : IAdmissionPlugin
{
    /// <summary>Whether the plugin enforces an administrator's rule. It then runs once more after the second calls of webhooks and
    /// policies, which can override the other plugins.</summary>
    bool EnforcesRule => false;

    ValueTask AdmitAsync(AdmissionAttributes attributes, CancellationToken cancellationToken);
}

/// <summary>Sees the final object, right before it is written. Throws <c>StatusException</c> to refuse; must not change anything.</summary>
public interface IValidatingAdmission : IAdmissionPlugin
{
    ValueTask ValidateAsync(AdmissionAttributes attributes, CancellationToken cancellationToken);
}
