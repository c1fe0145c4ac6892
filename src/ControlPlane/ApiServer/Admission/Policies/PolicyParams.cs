using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Protections;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.AdmissionRegistration;

namespace MiniKube.ControlPlane.ApiServer.Admission.Policies;

/// <summary>The objects that a binding gives to its policy as <c>params</c>.</summary>
internal sealed class PolicyParams(IObjectReader objects, ServedResources served)
{
    private const int SmallBytes = 32 * 1024;

    /// <summary>The policy is evaluated once for each; a single null means without parameters.</summary>
    /// <exception cref="PolicyConfigurationException">The binding does not fit the kind, or demands parameters that do not
    /// exist.</exception>
    public async ValueTask<IEnumerable<JsonObject?>> FindAsync(
        ParamKind? kind, ParamRef? reference, AdmissionAttributes a, bool ignoresErrors, CancellationToken cancellationToken)
    {
        if (kind is null) return [null];
        var resource = await FindKindAsync(kind, cancellationToken)
            ?? throw new PolicyConfigurationException($"paramKind kind `{kind.ApiVersion}, Kind={kind.Kind}` not known");
        if (reference is null) return [null];
        var space = NamespaceOf(resource, reference, a.ObjectNamespace);
        var found = new List<JsonObject?>();
        if (!string.IsNullOrEmpty(reference.Name))
        {
            if (await objects.FindAsync(resource, space, reference.Name, cancellationToken) is { } cached)
                return new[] { cached }.Select(Parse);
            if (await objects.GetFreshAsync(resource, space, reference.Name, cancellationToken) is { } fresh)
                found.Add(fresh.Document);
        }
        else
        {
            var selector = Selector.From(reference.Selector);
            var all = await objects.SnapshotAsync(resource, cancellationToken);
            StoredObject[] selected = [.. all.InNamespace(space).Where(o => selector.Matches(o.Labels) || resource.NeedsWebhook(o))];
            if (resource.StoredAs?.Converter is not null)
                selected = await ConvertAsync(resource, selected, selector, ignoresErrors, cancellationToken);
            // Parsed one at a time: users may be able to create any number of them.
            if (selected.Length > 0) return selected.Select(Parse);
        }

        return found.Count > 0 || reference.ParameterNotFoundAction != "Deny"
            ? found
            : throw new PolicyConfigurationException("no params found for policy binding with `Deny` parameterNotFoundAction");

        JsonObject Parse(StoredObject stored) =>
            ExpensiveExpressions.Run(a.Context, stored.Json.Length, () => ParseAndHold(a.Context, stored));
    }

    public static bool IsFailedConversion(Exception e) =>
        e is StatusException { Code: 500 } failure && !VersionConversion.ExceededLimit(failure);

    /// <summary>Selects by the labels after conversion. One object that cannot be converted must not disable a policy that ignores errors,
    /// so fewer objects are tried after a failure. They are not tried one by one, because each call may take until its timeout.</summary>
    private static async ValueTask<StoredObject[]> ConvertAsync(
        ResourceDescriptor resource, StoredObject[] objects, Selector selector, bool ignoresErrors, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                var converted = await resource.ToServedAsync(objects, cancellationToken);
                return [.. converted.Where(o => selector.Matches(o.Labels))];
            }
            catch (StatusException e) when (ignoresErrors && IsFailedConversion(e) && objects.Length > 0)
            {
                StoredObject[] likely = [.. objects.Where(o => IsReady(o) || selector.Matches(o.Labels))];
                StoredObject[] fewer = likely.Length < objects.Length ? likely : [.. objects.Where(IsReady)];
                objects = fewer.Length < objects.Length ? fewer : [];
            }
        }

        bool IsReady(StoredObject o) => !resource.NeedsWebhook(o) || VersionConversion.IsRemembered(o);
    }

    /// <summary>A server that has just started may not have read the definition yet, and would skip a policy that ignores failures. Later,
    /// an unknown kind must not cost each request a read from the store.</summary>
    private async ValueTask<ResourceDescriptor?> FindKindAsync(ParamKind kind, CancellationToken cancellationToken)
    {
        var mayBeCustom = kind.ApiVersion?.Contains('.', StringComparison.Ordinal) == true;
        if (mayBeCustom && !served.IsComplete() && ResourceOf(kind, served.Current) is null) await served.CatchUpAsync(cancellationToken);
        return ResourceOf(kind, served.Current);
    }

    /// <summary>Each request has its own copy while its expressions wait for their turns, and users may own the parameters.</summary>
    private static JsonObject ParseAndHold(RequestContext c, StoredObject stored)
    {
        var document = stored.Parse();
        if (stored.Json.Length > SmallBytes) c.Memory?.Hold(ObjectWeight.Of(bytes: 0, JsonExtent.Of(document).Values));
        return document;
    }

    public static ResourceDescriptor? ResourceOf(ParamKind kind, ResourceMap resources) =>
        resources.All.FirstOrDefault(r => r.Kind == kind.Kind && r.GroupVersion == kind.ApiVersion && r.Virtual is null);

    private static string NamespaceOf(ResourceDescriptor resource, ParamRef reference, string requestNamespace)
    {
        var given = reference.Namespace ?? "";
        if (!resource.Namespaced)
        {
            return given.Length == 0
                ? ""
                : throw new PolicyConfigurationException("paramRef.namespace must not be provided for a cluster-scoped `paramKind`");
        }

        if (given.Length > 0) return given;
        return requestNamespace.Length > 0
            ? requestNamespace
            : throw new PolicyConfigurationException("cannot use namespaced paramRef in policy binding that matches cluster-scoped resources");
    }
}

/// <summary>A policy or a binding cannot be applied. Its failure policy decides what that means for the request.</summary>
internal sealed class PolicyConfigurationException(string message) : Exception(message);
