using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Registry;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.Machinery.Api.Apply;
using MiniKube.Machinery.Api.Decoding;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.ControlPlane.ApiServer.Admission;

/// <summary>Replaces the incoming object by one that a webhook or a policy has changed. It goes through what the body of a request goes
/// through: defaults are filled in, and it stays the same object.</summary>
internal static class ObjectChange
{
    /// <summary>What the server sets. A webhook may replace an object as a whole and leave these out.</summary>
    private static readonly string[] SystemMetadata = ["namespace", "uid", "resourceVersion", "generation", "creationTimestamp",
        "deletionTimestamp", "deletionGracePeriodSeconds", "selfLink"];

    private static readonly string[] SetOnCreation = ["uid", "generation", "creationTimestamp"];

    /// <summary>Gives the object the metadata that webhooks and policies see in Kubernetes. Its managedFields include this write. A new
    /// object has no uid, generation or creationTimestamp during mutation; many webhooks recognize it by that.</summary>
    public static void Present(AdmissionAttributes a)
    {
        if (a.Object is not { } obj) return;
        DocumentRules.SetPendingOwners(a.Context, obj);
        if (a is not { Operation: AdmissionOperation.Create, Reinvocation: not null, Withheld: null }) return;
        a.Withheld = new ApiObject(new JsonObject()).Metadata;
        foreach (var member in SetOnCreation)
        {
            a.Withheld.CopyFrom(obj.Metadata, member);
            obj.Metadata.Remove(member);
        }
    }

    /// <summary>To be called after the mutating plugins.</summary>
    public static void Restore(AdmissionAttributes a)
    {
        if (a.Withheld is null) return;
        foreach (var member in SetOnCreation) a.Object!.Metadata.CopyFrom(a.Withheld, member);
    }

    /// <summary>Decodes what a webhook or a policy has made of the object. A custom resource that was not converted is pruned with
    /// the schema of the request's version.</summary>
    /// <param name="version">The version in which the webhook or the policy has seen it.</param>
    /// <param name="seen">The object in that version. A conversion may have taken it beyond the limits.</param>
    public static ApiObject Decode(AdmissionAttributes a, ResourceDescriptor version, ApiObject seen, JsonObject changed,
        FieldValidation validation)
    {
        if (!a.HasWholeObject || !VersionConversion.DifferOnlyInSchema(a.Resource, version))
            return new(BodyDecoder.Decode(changed, SchemaOf(a, version), validation, stored: seen.Extent));
        changed["apiVersion"] = a.Resource.GroupVersion;
        var decoded = BodyDecoder.Decode(changed, a.Resource.Schema, validation, stored: seen.Extent);
        decoded["apiVersion"] = version.GroupVersion;
        return new(decoded);
    }

    public static SchemaNode SchemaOf(AdmissionAttributes a, ResourceDescriptor version) =>
        a.Resource.Subresource(a.Subresource)?.Type.Schema ?? version.Schema;

    /// <param name="version">The version of the objects, if it is not that of the request.</param>
    /// <returns>Whether the object has changed.</returns>
    /// <exception cref="StatusException">400: it has another namespace, or another name than the path of the request.</exception>
    public static bool Set(AdmissionAttributes a, ApiObject changed, SchemaNode schema, ResourceDescriptor? version = null)
    {
        KeepIdentity(changed.Metadata, a.Object!.Metadata, mayRename: a.Context is { Verb: "create", Subresource: "" });
        if (FieldManager.HasBrokenEntries(changed.Document, a.Object.Document))
        {
            changed.Metadata.CopyFrom(a.Object.Metadata, "managedFields");
            a.Context.AddWarning(".metadata.managedFields was in an invalid state after admission; this could be caused by an outdated "
                + "mutating admission controller; please fix your requests");
        }
        if (HasStatusOfServer(a)) changed.KeepStatus(a.Object);
        if (a.HasWholeObject) DocumentRules.Default(version ?? a.Resource, changed, a.OldObject, a.Context);
        else if (Defaulter.Apply(changed.Document, schema)) changed.Edit();
        if (changed.HasSameContent(a.Object)) return false;
        a.Object.BeforeMutation ??= new ApiObject(a.Object.Json);
        a.Object.Set(changed.Json);
        a.Context.IsMutated = true;
        return true;
    }

    /// <summary>If a webhook could set the status of a new object, it could, for example, approve a certificate signing request.</summary>
    private static bool HasStatusOfServer(AdmissionAttributes a) =>
        a is { Operation: AdmissionOperation.Create, HasWholeObject: true } && a.Resource.Strategy.CreateStatus(a.Context) is not null;

    private static void KeepIdentity(ObjectMetadata now, ObjectMetadata was, bool mayRename)
    {
        if (now.Name != was.Name && !mayRename)
            throw ApiErrors.BadRequest($"metadata.name must not change from \"{was.Name}\" to \"{now.Name}\"");
        // As in Kubernetes, the namespace may be left out, and is dropped from an object that has none.
        if (now.Namespace.Length > 0 && was.Namespace.Length > 0 && now.Namespace != was.Namespace)
            throw ApiErrors.BadRequest($"metadata.namespace must not change from \"{was.Namespace}\" to \"{now.Namespace}\"");
        foreach (var member in SystemMetadata) now.CopyFrom(was, member);
    }
}
