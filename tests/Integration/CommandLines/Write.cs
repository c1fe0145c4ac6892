using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Protobuf;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Formats;
using MiniKube.Machinery.Formats.Yaml;

namespace MiniKube.Integration.Tests.CommandLines;

/// <summary>A request other than GET. Its text is the same for two requests that have the same effect.</summary>
internal sealed record Write(string Method, string Path, SortedDictionary<string, string> Query, string MediaType, byte[] Body)
{
    /// <summary>Null if the body is empty or malformed.</summary>
    public JsonNode? Document { get; } = Decode(MediaType, Body);

    public string? Name => ((Document as JsonObject)?["metadata"] as JsonObject)?["name"]?.ToString();

    /// <summary>Reviews and token requests store nothing.</summary>
    public bool IsQuestion => Method == "POST" && (Path.EndsWith("reviews", StringComparison.Ordinal) || Subresource == "token");

    public bool Deletes => Method == "DELETE" || Subresource == "eviction";

    public bool IsDryRun => Deletes && DeleteOptionsOf(Document)?["dryRun"] is JsonArray { Count: > 0 }
        || (Query.ContainsKey("dryRun") && !(Method == "DELETE" && Body.Length > 0));

    private string Subresource => Path.Split('/') is ["", "api", "v1", "namespaces", _, _, _, var name] ? name : "";

    public static async Task<Write> ReadAsync(HttpRequest request)
    {
        using var body = new MemoryStream();
        await request.Body.CopyToAsync(body);
        SortedDictionary<string, string> query = new(StringComparer.Ordinal);
        foreach (var (name, value) in request.Query)
        {
            if ((name, value.ToString()) is not (("timeout", _) or ("force", "false") or (_, ""))) query[name] = value.ToString();
        }

        var write = new Write(request.Method, request.Path.Value!, query, request.ContentType?.Split(';')[0] ?? "", body.ToArray());

        // The server takes the name of the program if no manager is given.
        if (!write.Deletes && !write.IsQuestion) query.TryAdd("fieldManager", request.Headers.UserAgent.ToString().Split('/')[0]);
        return write;
    }

    /// <summary>The body to forward. The server ignores the query of a deletion that has a body.</summary>
    public HttpContent DryRunContent()
    {
        if (Method != "DELETE" || Document?.DeepClone() is not JsonObject options)
            return new ByteArrayContent(Body) { Headers = { ContentType = MediaType.Length > 0 ? new(MediaType) : null } };
        options["dryRun"] = new JsonArray("All");
        return new StringContent(options.ToJsonString(), Encoding.UTF8, "application/json");
    }

    public override string ToString()
    {
        IEnumerable<string> query = Query.Where(q => q.Key != "dryRun").Select(q => $" {q.Key}={q.Value}");
        string body = Document is null && !Deletes ? Encoding.UTF8.GetString(Body) : SortedJson.Write(Canonical());
        return $"{Method} {Path}{(IsDryRun ? " dryRun" : "")}{string.Concat(query)}{(Method == "PATCH" ? " " + MediaType : "")} {body}";
    }

    private JsonNode? Canonical()
    {
        JsonNode? copy = Document?.DeepClone();
        if (Deletes)
        {
            JsonObject options = DeleteOptionsOf(copy) ?? [];
            foreach (string name in (string[])["apiVersion", "kind", "dryRun"]) options.Remove(name);
            return options;
        }

        if (Method == "PATCH" || copy is not JsonObject item) return WithoutNulls(copy, only: "creationTimestamp");
        if (item["metadata"] is JsonObject metadata && Path.Contains($"/namespaces/{metadata["namespace"]}/", StringComparison.Ordinal))
            metadata.Remove("namespace");
        if (SchemaOf($"{item["apiVersion"]}", $"{item["kind"]}") is not { } schema) return item;
        item["metadata"] ??= new JsonObject();
        ZeroValues.Normalize(item, schema);
        return WithoutNulls(item, only: null);
    }

    private JsonObject? DeleteOptionsOf(JsonNode? body) => (Method == "DELETE" ? body : body?["deleteOptions"]) as JsonObject;

    private static JsonNode? WithoutNulls(JsonNode? node, string? only)
    {
        foreach (JsonNode? element in node as JsonArray ?? []) WithoutNulls(element, only);
        foreach (var (name, value) in (node as JsonObject ?? []).ToList())
        {
            if (WithoutNulls(value, only) is null && (only ?? name) == name) node!.AsObject().Remove(name);
        }

        return node;
    }

    private static JsonNode? Decode(string mediaType, byte[] body)
    {
        try
        {
            if (mediaType == ProtobufBody.MediaType) return ProtobufBody.Decode(body, (version, kind) => SchemaOf(version, kind)!);
            return JsonNode.Parse(mediaType.EndsWith("yaml", StringComparison.Ordinal) ? YamlDocuments.ToJson(body) : body,
                documentOptions: new JsonDocumentOptions { AllowDuplicateProperties = false });
        }
        catch (Exception e) when (e is JsonException or DecodeException)
        {
            return null;
        }
    }

    private static SchemaNode? SchemaOf(string apiVersion, string kind) => kind == "DeleteOptions"
        ? SchemaRegistry.For<DeleteOptions>()
        : BuiltInResources.ForKind(apiVersion, kind)?.Schema
            ?? BuiltInResources.All.SelectMany(r => r.Subresources).FirstOrDefault(s => s.Kind == kind)?.Schema;
}
