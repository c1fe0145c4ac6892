using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Patch;

namespace MiniKube.ControlPlane.ApiServer.OpenApi;

/// <summary>The paths of resources with their operations, parameters and kinds, in the form of OpenAPI v2 or v3.</summary>
public sealed class OpenApiPaths(OpenApiSchemas schemas, bool v3)
{
    private static readonly string[] BodyTypes = ["*/*"];
    private static readonly string[] PatchTypes = [PatchMediaTypes.Json, PatchMediaTypes.Merge, PatchMediaTypes.StrategicMerge,
        PatchMediaTypes.ApplyYaml];

    public JsonObject Of(IEnumerable<ResourceType> resources)
    {
        var paths = new JsonObject();
        foreach (var r in resources)
        {
            var root = r.Group.Length == 0 ? $"/api/{r.Version}" : $"/apis/{r.ApiVersion}";
            var collection = r.Namespaced ? $"{root}/namespaces/{{namespace}}/{r.Plural}" : $"{root}/{r.Plural}";
            Add(paths, collection, r, null, [("list", "get"), ("create", "post"), ("deletecollection", "delete")]);
            Add(paths, collection + "/{name}", r, null, [("get", "get"), ("update", "put"), ("patch", "patch"), ("delete", "delete")]);
            if (r.Namespaced && r.Verbs.Contains("list")) Add(paths, $"{root}/{r.Plural}", r, null, [("list", "get")]);
            foreach (var s in r.Subresources)
                Add(paths, $"{collection}/{{name}}/{s.Name}", r, s,
                    [("get", "get"), ("create", "post"), ("update", "put"), ("patch", "patch"), ("delete", "delete")]);
        }

        return paths;
    }

    private void Add(JsonObject paths, string path, ResourceType r, SubresourceType? s, (string Verb, string Method)[] operations)
    {
        var verbs = s?.Verbs ?? r.Verbs;
        var item = new JsonObject();
        foreach (var (verb, method) in operations)
            if (verbs.Contains(verb)) item[method] = Operation(r, s, verb);
        if (item.Count == 0) return;
        List<JsonNode> parameters = [];
        if (path.Contains("{name}", StringComparison.Ordinal)) parameters.Add(Parameter(OpenApiParameter.ObjectName, "path"));
        if (path.Contains("{namespace}", StringComparison.Ordinal)) parameters.Add(Parameter(OpenApiParameter.Namespace, "path"));
        if (parameters.Count > 0) item["parameters"] = new JsonArray([.. parameters]);
        paths[path] = item;
    }

    private JsonObject Operation(ResourceType r, SubresourceType? s, string verb)
    {
        var type = s?.Schema is { } own ? own.ApiName : s is { Name: "log" } ? null : r.Schema!.ApiName;
        var (group, version) = (s?.ApiVersion ?? r.ApiVersion).Split('/') is [var g, var v] ? (g, v) : ("", s?.ApiVersion ?? r.ApiVersion);
        var operation = new JsonObject
        {
            ["operationId"] = $"{verb}{(r.Group.Length == 0 ? "Core" : r.Group.Split('.')[0])}{r.Version}{r.Plural}{s?.Name}",
            ["x-kubernetes-action"] = verb == "create" ? "post" : verb == "update" ? "put" : verb,
            ["x-kubernetes-group-version-kind"] = new JsonObject { ["group"] = group, ["kind"] = s?.Kind ?? r.Kind, ["version"] = version },
        };
        var parameters = OpenApiParameter.Of(verb).Select(p => (JsonNode)Parameter(p, "query")).ToList();
        Body(operation, parameters, verb, type, r.Schema!.IsStructural);
        if (parameters.Count > 0) operation["parameters"] = new JsonArray([.. parameters]);
        operation["responses"] = verb == "list" && type is not null && s is null
            ? Responses(type + "List", $"List of {r.Plural}, or a stream of their changes if watch is set.")
            : Responses(type, "OK");
        return operation;
    }

    private void Body(JsonObject operation, List<JsonNode> parameters, string verb, string? type, bool isStructural)
    {
        var body = verb switch
        {
            "create" or "update" => type,
            "patch" => OpenApiSchemas.Patch,
            "delete" or "deletecollection" => OpenApiSchemas.DeleteOptions,
            _ => null,
        };
        if (body is null) return;
        var media = verb == "patch" ? PatchTypes.Where(t => !isStructural || t != PatchMediaTypes.StrategicMerge).ToArray() : BodyTypes;
        if (v3)
        {
            operation["requestBody"] =
                new JsonObject
                {
                    ["content"] =
                    new JsonObject(
                        media.Select(m => KeyValuePair.Create(m, (JsonNode?)new JsonObject { ["schema"] = schemas.Reference(body) })))
                };
            return;
        }

        operation["consumes"] = new JsonArray([.. media.Select(m => (JsonNode)m)]);
        parameters.Add(
            new JsonObject
            {
                ["name"] = "body",
                ["in"] = "body",
                ["required"] = verb is "create" or "update" or "patch",
                ["schema"] = schemas.Reference(body),
            });
    }

    private JsonObject Responses(string? type, string description)
    {
        var ok = new JsonObject { ["description"] = description };
        if (type is not null && v3)
            ok["content"] = new JsonObject { ["application/json"] = new JsonObject { ["schema"] = schemas.Reference(type) } };
        else if (type is not null) ok["schema"] = schemas.Reference(type);
        return new JsonObject { ["200"] = ok, ["401"] = new JsonObject { ["description"] = "Unauthorized" } };
    }

    private JsonObject Parameter(OpenApiParameter described, string place)
    {
        var (name, type, description) = described;
        var parameter = new JsonObject { ["name"] = name, ["in"] = place, ["description"] = description };
        if (place == "path") parameter["required"] = true;
        if (v3) parameter["schema"] = new JsonObject { ["type"] = type, ["uniqueItems"] = true };
        else (parameter["type"], parameter["uniqueItems"]) = (type, true);
        return parameter;
    }
}
