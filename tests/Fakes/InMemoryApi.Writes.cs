using System.Text;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Decoding;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Fakes;

public sealed partial class InMemoryApi
{
    private JsonObject Create(ApiPath path, JsonObject o)
    {
        if (path.Subresource == "token") OnWrite(path.Kind, o);
        if (path.Subresource.Length > 0 || path.Kind.Kind == "Event" && path.Name.Length > 0) return o;
        var metadata = Object(o, "metadata");
        var uid = Guid.NewGuid().ToString();
        var name = metadata["name"]?.GetValue<string>() ?? metadata["generateName"]?.GetValue<string>() + uid[..5];
        (o["apiVersion"], o["kind"]) = (path.Kind.ApiVersion, path.Kind.Kind);
        (metadata["name"], metadata["uid"], metadata["generation"], metadata["creationTimestamp"]) = (name, uid, 1L,
            new Time(DateTimeOffset.UtcNow).ToString());
        if (path.Kind.Namespaced) metadata["namespace"] = path.Namespace;
        RefuseIfTerminating(path, name);
        if (path.Kind.Kind == "Namespace") Object(o, "spec")["finalizers"] = new JsonArray("kubernetes");
        var key = KeyOf(path, name);
        if (_objects.ContainsKey(key)) throw ApiErrors.AlreadyExists(ResourceOf(path), name);
        Store(path.Kind, key, o, "ADDED");
        return o;
    }

    /// <summary>As NamespaceLifecycle does. Namespaces that were never made are let pass, so that tests need not make "default".</summary>
    private void RefuseIfTerminating(ApiPath path, string name)
    {
        if (!path.Kind.Namespaced) return;
        var key = $"namespaces||{path.Namespace}";
        if (_objects.TryGetValue(key, out var ns) ? ns["metadata"]!["deletionTimestamp"] is null : _removed.TrueForAll(r => r.Key != key))
            return;
        var refusal = ApiErrors.Forbidden(ResourceOf(path), name,
            $"unable to create new content in namespace {path.Namespace} because it is being terminated").Status;
        throw new StatusException(
            refusal with { Details = refusal.Details! with { Causes = [new StatusCause { Reason = CauseReason.NamespaceTerminating }] } });
    }

    private JsonObject Update(ApiPath path, JsonObject wanted)
    {
        var old = Get(path);
        var version = wanted["metadata"]!["resourceVersion"]?.GetValue<string>();
        if (version is not null && version != old["metadata"]!["resourceVersion"]!.GetValue<string>())
            throw ApiErrors.Conflict(ResourceOf(path), path.Name);
        return Write(path, old, wanted);
    }

    private JsonObject Patch(ApiPath path, string mediaType, string body)
    {
        var old = Get(path);
        var patch = (JsonObject)JsonNode.Parse(body)!;
        foreach (var precondition in (string[])["uid", "resourceVersion"])
        {
            if (patch["metadata"]?[precondition]?.GetValue<string>() is { } expected
                && expected != old["metadata"]![precondition]!.GetValue<string>())
                throw ApiErrors.Conflict(ResourceOf(path), path.Name);
        }
        var schema = path.Kind.Schema!;
        return Write(path, old, PatchBody.Parse(mediaType, Encoding.UTF8.GetBytes(body)).Apply((JsonObject)old.DeepClone(), schema));
    }

    private JsonObject Write(ApiPath path, JsonObject old, JsonObject wanted)
    {
        var next = (JsonObject)old.DeepClone();
        if (path.Subresource == "status")
        {
            next["status"] = wanted["status"]?.DeepClone();
            if (path.Kind.Plural == "deployments" && wanted["metadata"]?["annotations"] is { } annotations)
                Object(next, "metadata")["annotations"] = annotations.DeepClone();
        }
        else
        {
            next = (JsonObject)wanted.DeepClone();
            if (old["status"] is { } status) next["status"] = status.DeepClone();
            var changed = !JsonNode.DeepEquals(old["spec"], next["spec"]);
            foreach (var keep in (string[])["uid", "creationTimestamp", "deletionTimestamp", "generation"])
                Object(next, "metadata")[keep] = old["metadata"]![keep]?.DeepClone();
            if (changed) next["metadata"]!["generation"] = old["metadata"]!["generation"]!.GetValue<long>() + 1;
        }
        if (JsonNode.DeepEquals(old, next)) return old;
        var key = KeyOf(path, path.Name);
        if (IsGone(next)) Remove(path.Kind, key, next);
        else Store(path.Kind, key, next, "MODIFIED");
        return next;
    }

    private string Delete(ApiPath path, JsonObject options)
    {
        if (path.Name.Length == 0)
        {
            foreach (var name in _objects.Keys.Select(k => k.Split('|'))
                .Where(k => k[0] == path.Kind.Plural && k[1] == path.Namespace)
                .Select(k => k[2])
                .ToList())
                Delete(path with { Name = name }, options);
            return "{}";
        }
        var old = Get(path);
        foreach (var precondition in (string[])["uid", "resourceVersion"])
        {
            if (options["preconditions"]?[precondition]?.GetValue<string>() is { } expected
                && expected != old["metadata"]![precondition]!.GetValue<string>())
                throw ApiErrors.Conflict(ResourceOf(path), path.Name);
        }
        var next = (JsonObject)old.DeepClone();
        var metadata = Object(next, "metadata");
        metadata["deletionTimestamp"] ??= new Time(DateTimeOffset.UtcNow).ToString();
        var finalizer = options["propagationPolicy"]?.GetValue<string>() switch
        {
            "Foreground" => "foregroundDeletion",
            "Orphan" => "orphan",
            _ => null
        };
        if (finalizer is not null)
        {
            if (metadata["finalizers"] is not JsonArray list) metadata["finalizers"] = list = [];
            if (!list.Any(f => f!.GetValue<string>() == finalizer)) list.Add(finalizer);
        }
        if (IsGone(next)) Remove(path.Kind, KeyOf(path, path.Name), next);
        else Store(path.Kind, KeyOf(path, path.Name), next, "MODIFIED");
        return next.ToJsonString();
    }

    private static bool IsGone(JsonObject o) => o["metadata"]!["deletionTimestamp"] is not null
        && o["metadata"]!["finalizers"] is not JsonArray { Count: > 0 }
        && !(o["kind"]?.GetValue<string>() == "Namespace" && o["spec"]?["finalizers"] is JsonArray { Count: > 0 });

    private void Store(ResourceType kind, string key, JsonObject o, string type)
    {
        OnWrite(kind, o);
        o["metadata"]!["resourceVersion"] = $"{++_version}";
        _objects[key] = o;
        Tell(key, o, type);
    }

    private void Remove(ResourceType kind, string key, JsonObject o)
    {
        o["metadata"]!["resourceVersion"] = $"{++_version}";
        _objects.Remove(key);
        _removed.Add((_version, key, o));
        Tell(key, o, "DELETED");
    }

    private static JsonObject Object(JsonObject o, string name)
    {
        if (o[name] is not JsonObject member) o[name] = member = [];
        return member;
    }
}
