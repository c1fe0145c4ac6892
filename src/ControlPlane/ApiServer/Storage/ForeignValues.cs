using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Protobuf;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.ControlPlane.ApiServer.Storage;

/// <summary>Reads the forms that only kube-apiserver stores: protobuf, and beta versions.</summary>
public static class ForeignValues
{
    /// <summary>A decrypted value as this server would have stored it. A value that already has this form is not copied.</summary>
    /// <exception cref="JsonException">The value is damaged, or is protobuf of an unknown version.</exception>
    public static ReadOnlyMemory<byte> ToOwnForm(ResourceDescriptor resource, ReadOnlyMemory<byte> value)
    {
        bool isProtobuf = ProtobufBody.HasPrefix(value.Span);
        string? beta = BetaVersion(resource);
        if (!isProtobuf && (beta is null || JsonMember.Text(value.Span, "apiVersion"u8) != beta))
            return WithNewDefaults(resource, value);
        JsonObject obj = isProtobuf ? FromProtobuf(resource, value.Span) : ObjectJson.Parse(value.Span, ObjectJson.Caches);
        if ((string?)obj["apiVersion"] == beta)
        {
            obj["apiVersion"] = resource.GroupVersion;
            if (beta == BetaDefinition.ApiVersion) BetaDefinition.MoveMembers(obj);
        }
        var own = new ApiObject(obj);
        // Protobuf lacks some defaults, such as the kind of a claim template. An update would add them, and be refused as a change.
        if (isProtobuf && (string?)obj["apiVersion"] == resource.GroupVersion)
        {
            resource.Strategy.Default(own);
            own.Normalize(resource.Schema);
        }
        return own.Json;
    }

    /// <summary>As in Kubernetes, an object is read with the defaults that are newer than it. Otherwise an update would add them, and
    /// count as a change.</summary>
    private static ReadOnlyMemory<byte> WithNewDefaults(ResourceDescriptor resource, ReadOnlyMemory<byte> value)
    {
        if (!resource.Strategy.MayLackDefaults(value.Span) && !MayLackPullPolicy(resource, value.Span))
            return value;
        var obj = new ApiObject(ObjectJson.Parse(value.Span, ObjectJson.Caches));
        int changes = obj.Changes;
        resource.Strategy.Default(obj);
        if (obj.Changes == changes)
            return value;
        obj.Normalize(resource.Schema);
        return obj.Json;
    }

    private static bool MayLackPullPolicy(ResourceDescriptor resource, ReadOnlySpan<byte> value) =>
        !resource.IsCustom && resource.Group is "" or "apps" or "batch" && value.IndexOf("\"image\":{\""u8) >= 0;

    /// <summary>The version in which Kubernetes 1.34 stores kinds of the group. Only definitions have another shape in it.</summary>
    private static string? BetaVersion(ResourceDescriptor resource) => resource.IsCustom ? null : resource.Group switch
    {
        "apiextensions.k8s.io" => BetaDefinition.ApiVersion,
        "resource.k8s.io" => "resource.k8s.io/v1beta2",
        "storage.k8s.io" => "storage.k8s.io/v1beta1",
        _ => null,
    };

    private static JsonObject FromProtobuf(ResourceDescriptor resource, ReadOnlySpan<byte> value)
    {
        try
        {
            JsonObject obj = ProtobufBody.Decode(value, SchemaOf);
            ZeroValues.Normalize(obj, SchemaOf((string)obj["apiVersion"]!, (string)obj["kind"]!));
            return obj;
        }
        catch (StatusException e)
        {
            throw new JsonException(e.Message, e); // not the client's error
        }

        // The value selects the schema, because field numbers differ between the versions of an event or an autoscaler.
        SchemaNode SchemaOf(string apiVersion, string kind) =>
            BuiltInResources.ForKind(apiVersion == BetaVersion(resource) ? resource.GroupVersion : apiVersion, kind)?.Schema
            ?? throw new JsonException($"no kind \"{kind}\" is registered for version \"{apiVersion}\"");
    }
}
