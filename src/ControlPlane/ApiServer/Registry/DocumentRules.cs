using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Protections;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Apply;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Formats;

namespace MiniKube.ControlPlane.ApiServer.Registry;

/// <summary>Defaults and validation of a whole object: those of the schema and those of the strategy.</summary>
public static class DocumentRules
{
    public static GroupResource Name(ResourceDescriptor resource) => resource.Type.GroupResource;

    /// <summary>Sets what a client may not choose for a new object: the first generation and the status.</summary>
    public static void Initialize(RequestContext c, ApiObject obj)
    {
        if (c.Resource.Strategy.TracksGeneration)
            obj.Metadata.Generation = 1;
        if (c.Resource.Strategy.CreateStatus(c) is { } status)
            obj.SetStatus(status);
    }

    /// <summary>Applies defaults and size limits, and removes duplicate owners. Runs again if admission changes the object.</summary>
    /// <param name="when">For warnings.</param>
    /// <exception cref="StatusException">413, 422, 429.</exception>
    public static void Receive(RequestContext c, ApiObject obj, ApiObject? old, string when = "")
    {
        JsonExtent extent = Default(c.Resource, obj, old, c);
        if (c.Resource.IsCustom)
            c.Memory?.Hold(ObjectWeight.Of(extent));
        RemoveRepeatedOwners(c, obj, when);
    }

    /// <summary>Removes owner references that repeat an earlier one exactly.</summary>
    /// <param name="when">For the warning.</param>
    public static void RemoveRepeatedOwners(RequestContext c, ApiObject obj, string when = "")
    {
        if (obj.Document["metadata"]?["ownerReferences"] is not JsonArray { Count: > 1 } owners)
            return;
        var seen = new HashSet<OwnerReference>();
        HashSet<JsonNode?> repeated = [.. owners.Where(owner => !seen.Add(ApiJson.FromDocument<OwnerReference>(owner!)))];
        if (repeated.Count == 0)
            return;
        c.AddWarning($".metadata.ownerReferences contains duplicate entries{when}; API server dedups owner references in 1.20+, and may "
            + "reject such requests as early as 1.24; please fix your requests; duplicate UID(s) observed: "
            + string.Join(", ", repeated.Select(owner => (string?)owner!["uid"])));
        owners.RemoveAll(repeated.Contains);
        obj.Edit();
    }

    /// <summary>Also refuses what is too large, because admission and allocation work on an object before it is validated.</summary>
    /// <exception cref="StatusException">413, 422.</exception>
    /// <param name="old">Null for a new object. An update is not too large if it is no larger than this.</param>
    /// <returns>The extent of the object with the defaults of its schema.</returns>
    public static JsonExtent Default(ResourceDescriptor resource, ApiObject obj, ApiObject? old = null, RequestContext? c = null)
    {
        bool isStrict = c?.IsStrict ?? true;
        obj.Normalize(resource.Schema);
        if (ExpensiveSchemas.Default(obj.Document, resource.Schema, c?.Memory, c?.Cancellation ?? default))
            obj.Edit();
        JsonExtent extent = obj.Extent;
        if (extent.Bytes is > ApiLimits.ObjectBytes and var bytes && (old is null || bytes > old.Extent.Bytes))
            throw ApiErrors.RequestEntityTooLarge($"the object has {bytes} bytes with its defaults, limit is {ApiLimits.ObjectBytes}");
        if (!extent.IsDecodable && (old is null || JsonExtent.ExceedsLimitsFurther(obj.Document, old.Document)))
            throw ApiErrors.RequestEntityTooLarge(
                $"the object has more than {JsonLimits.ObjectDepth} levels or {JsonLimits.ObjectValues} values with its defaults");
        // The server adds managedFields and finalizers after this check, so a stored list can be longer.
        if (isStrict && extent.LongestList is > ApiLimits.ListItems and var items && !resource.Schema.IsStructural
            && items > JsonExtent.Of(old?.Document).LongestList)
            throw ApiErrors.RequestEntityTooLarge(
                OwnLimits.ListItems.Refuse($"the object has a list of {items} items, limit is {ApiLimits.ListItems}"));
        if (isStrict && obj.Metadata.Name.Length > ApiLimits.NameLength)
            throw ApiErrors.Invalid(new GroupKind(resource.Group, resource.Kind), obj.Metadata.Name[..ApiLimits.NameLength],
                [FieldError.TooLong(FieldPath.Of("metadata", "name"), ApiLimits.NameLength)]);
        if (isStrict)
            resource.Strategy.CheckSize(obj);
        int changes = obj.Changes;
        ResourceLists.Round(resource, obj, old);
        resource.Strategy.Default(obj);
        if (obj.Changes != changes)
            obj.Normalize(resource.Schema);
        return extent;
    }

    /// <summary>Counts a custom object towards the memory of its user. Call it before the text is parsed or converted.</summary>
    /// <exception cref="StatusException">429.</exception>
    public static void Hold(RequestContext c, ReadOnlySpan<byte> json)
    {
        if (c.Resource.IsCustom)
            c.Memory?.Hold(ObjectWeight.Of(json));
    }

    /// <summary>Sets the managedFields, which are deeper than the fields that they describe. If nobody could patch the object with them,
    /// they are dropped, as Kubernetes does for an object that is too large. Those of a node's write are kept, and count toward its
    /// size limit.</summary>
    public static void SetManagedFields(RequestContext c, ApiObject obj, JsonArray entries)
    {
        FieldManager.Store(obj.Edit(), entries);
        if (!obj.Extent.IsDecodable && FieldTracking.MayResetOwners(c))
            FieldManager.Store(obj.Edit(), []);
    }

    /// <summary>In a built-in kind, empty managedFields reset the owners, like one empty entry. An empty list would be dropped.</summary>
    public static void KeepOwnerReset(RequestContext c, ApiObject obj)
    {
        if (!c.Resource.Schema.IsStructural && obj.Document["metadata"]?["managedFields"] is JsonArray { Count: 0 })
            FieldManager.Store(obj.Edit(), new JsonArray(new JsonObject()));
    }

    /// <summary>Sets the managedFields to <see cref="ApiObject.PendingOwners"/>, unless that has been done.</summary>
    public static void SetPendingOwners(RequestContext c, ApiObject obj)
    {
        if (obj.PendingOwners is { } entries)
            SetManagedFields(c, obj, entries);
        obj.PendingOwners = null;
    }

    /// <exception cref="StatusException">422 with all errors.</exception>
    public static void ValidateCreate(RequestContext c, ApiObject obj)
    {
        List<FieldError> errors = Common(c, obj, name => c.Resource.Strategy.CheckName(name, prefix: false));
        IReadOnlyList<FieldError> ofSchema = ExpensiveSchemas.Validate(obj.Document, null, c.Resource.Schema, c.Cancellation);
        errors.AddRange(Join(c, ofSchema, c.Resource.Strategy.Validate(c, obj)));
        Throw(c, obj, errors);
        Warn(c, c.Resource.Strategy.WarnOfAdditions(obj, null));
        Warn(c, c.Resource.Strategy.Warn(c, obj));
    }

    /// <summary>A stored object may break a rule that is newer than it. Its metadata and status can still be changed, so that it can lose
    /// its finalizers. The schema of a custom resource ignores most old errors by itself, and its transition rules apply to every update
    /// except one that removes a finalizer or an owner and changes only metadata.</summary>
    /// <exception cref="StatusException">422 with all errors.</exception>
    public static void ValidateUpdate(RequestContext c, ApiObject obj, ApiObject old)
    {
        List<FieldError> errors = UpdateErrors(c, obj, old);
        bool isCustom = c.Resource.Schema.IsStructural;
        bool isSame = errors.Count > 0 && (!isCustom || Removes(obj, old, "finalizers") || Removes(obj, old, "ownerReferences"))
            && HasSameContent(obj.Document, isCustom ? WithDefaults(c, old) : old.Document, withStatus: isCustom);
        if (isSame || errors.Exists(e => e.OnlyIfNew))
        {
            HashSet<string> stored = [.. UpdateErrors(c, isSame && isCustom ? new(WithDefaults(c, old)) : old, old).Select(Identity)];
            errors.RemoveAll(e => (isSame || e.OnlyIfNew) && stored.Contains(Identity(e)));
        }
        Throw(c, obj, errors);
        if (c.Subresource == "status")
        {
            Warn(c, c.Resource.Strategy.WarnOfStatus(obj));
            return;
        }
        Warn(c, c.Resource.Strategy.WarnOfAdditions(obj, old));
        if (!c.Resource.Strategy.TracksGeneration || obj.Metadata.Generation != old.Metadata.Generation)
            Warn(c, c.Resource.Strategy.Warn(c, obj));
    }

    /// <summary>A custom object is read with the defaults of its stored version, but written with those of the request's.</summary>
    private static JsonObject WithDefaults(RequestContext c, ApiObject old)
    {
        JsonObject copy = old.Document.DeepClone().AsObject();
        ExpensiveSchemas.Default(copy, c.Resource.Schema, c.Memory, c.Cancellation);
        return copy;
    }

    private static string Identity(FieldError error) => $"{(error.OnlyIfNew ? error.Path.WithoutIndexes() : error.Path)}: {error.Body}";

    private static bool Removes(ApiObject obj, ApiObject old, string list)
    {
        int Count(ApiObject o) => (o.Document["metadata"]?[list] as JsonArray)?.Count ?? 0;
        return Count(obj) < Count(old);
    }

    private static bool HasSameContent(JsonObject now, JsonObject before, bool withStatus) => now.Concat(before).All(member =>
        member.Key == "metadata" || (member.Key == "status" && !withStatus) || JsonNode.DeepEquals(now[member.Key], before[member.Key]));

    private static List<FieldError> UpdateErrors(RequestContext c, ApiObject obj, ApiObject old)
    {
        ResourceStrategy strategy = c.Resource.Strategy;
        List<FieldError> errors = Common(c, obj, _ => null); // the name cannot change
        errors.AddRange(ObjectMetaValidator.ValidateUpdate(obj.Document, old.Document));
        // The schema of a built-in kind checks neither metadata nor status, and errors in an unchanged body would be dropped.
        // A binding sets only the node. The strategy of a custom resource applies the schema to its subresources.
        bool needsSchema = c.Resource.Schema.IsStructural
            ? c.Subresource.Length == 0
            : c.Subresource is not ("status" or "binding") && !obj.HasSameBody(old);
        IReadOnlyList<FieldError> ofSchema =
            needsSchema ? ExpensiveSchemas.Validate(obj.Document, old.Document, c.Resource.Schema, c.Cancellation) : [];
        if (c.Subresource.Length == 0)
            errors.AddRange(Join(c, ofSchema, strategy.ValidateUpdate(c, obj, old)));
        else
            errors.AddRange(Join(c, ofSchema, strategy.ValidateSubresourceUpdate(c, c.Subresource, obj, old)));
        return errors;
    }

    /// <summary>What the rules of a built-in kind say about a field replaces the general message of its schema.</summary>
    private static IEnumerable<FieldError> Join(RequestContext c, IReadOnlyList<FieldError> ofSchema, IEnumerable<FieldError> ofKind)
    {
        if (ofSchema.Count == 0 || c.Resource.Schema.IsStructural)
            return ofSchema.Concat(ofKind);
        FieldError[] specific = [.. ofKind];
        HashSet<string> explained = [.. specific
            .Where(e => e.Detail != FieldErrors.Immutable && (e.Type != FieldErrorType.NotSupported || e.Value is "" or JsonObject))
            .Select(e => e.Path.ToString())];
        // What is missing within a member does not matter if the member is one too many.
        HashSet<string> surplus = [.. specific.Where(e => e is { Type: FieldErrorType.Forbidden, Path.Parent.Parent: not null })
            .Select(e => e.Path.ToString())];
        return ofSchema.Where(e => !explained.Contains(e.Path.ToString()) && !surplus.Contains($"{e.Path.Parent}")
            && !c.Resource.Strategy.Tolerates(e)).Concat(specific);
    }

    private static List<FieldError> Common(RequestContext c, ApiObject obj, Func<string, string?> checkName) =>
        [.. ObjectMetaValidator.Validate(obj.Document, c.Resource.Namespaced, checkName,
            anyFinalizer: c.Resource.Schema.IsStructural || c.Resource.Group == "apiextensions.k8s.io", limitsOwners: c.IsStrict)];

    private static void Throw(RequestContext c, ApiObject obj, List<FieldError> errors)
    {
        if (errors.Count == 0)
            return;
        string group = c.Resource.Group == "events.k8s.io" ? "" : c.Resource.Group; // its errors name the members of the core group, too
        throw ApiErrors.Invalid(new GroupKind(group, c.Resource.Kind), obj.Metadata.Name, errors);
    }

    private static void Warn(RequestContext c, IEnumerable<string> warnings)
    {
        foreach (string warning in warnings)
            c.AddWarning(warning);
    }
}
