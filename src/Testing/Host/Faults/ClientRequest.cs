using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Http.Pipeline;
using MiniKube.ControlPlane.ApiServer.Http.Writing;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Patch;
using MiniKube.Machinery.Api.Protobuf;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Formats;
using MiniKube.Machinery.Formats.Yaml;

namespace MiniKube.Testing.Host.Faults;

/// <summary>Who has sent a request.</summary>
internal readonly record struct Caller(string User, string UserAgent)
{
    public static Caller Of(Exchange exchange) => new(exchange.User.Name, exchange.Http.Request.Headers.UserAgent.ToString());
}

/// <summary>What faults need to know about a request for a resource. The body is decoded only if one of them asks.</summary>
internal sealed class ClientRequest(Exchange exchange)
{
    public Exchange Exchange => exchange;

    public Caller Caller { get; } = Caller.Of(exchange);

    public bool IsWrite { get; } = ClientWrites.IsWrite(exchange);

    public GroupResource Resource => new(exchange.Info.Group, exchange.Info.ResourceName);

    /// <exception cref="StatusException">400.</exception>
    public ListQuery Query => field ??= ListQuery.Read(exchange.Http.Request.Query);

    /// <summary>Empty for a collection. If the server is to generate the name, its prefix.</summary>
    public string Name => field ??= exchange.Verb != "create" || exchange.Info.Name.Length > 0
        ? exchange.Info.Name
        : FromBody(body => Metadata(body, "name") is { Length: > 0 } name ? name : Metadata(body, "generateName"));

    /// <summary>Whether the write is to succeed only if the object still has a certain resourceVersion.</summary>
    public bool IsConditional => exchange.Verb switch
    {
        "update" or "patch" => FromBody(body => body is JsonArray patch ? VersionSetBy(patch) : Metadata(body, "resourceVersion")),
        "delete" => ClientWrites.DeleteOptionsOf(exchange)?.Preconditions?.ResourceVersion,
        _ => null,
    } is not (null or "" or "0");

    private static string? Metadata(JsonNode? body, string member) => (string?)body?["metadata"]?[member];

    /// <summary>A JSON patch whose test fails is refused with 422, so only a patch that sets the version can conflict.</summary>
    private static string? VersionSetBy(JsonArray operations) => (string?)operations
        .LastOrDefault(o => (string?)o?["op"] is "replace" or "add" && (string?)o["path"] == "/metadata/resourceVersion")?["value"];

    /// <returns>Empty if the body is invalid. The verb reports that.</returns>
    public string FromBody(Func<JsonNode?, string?> read)
    {
        if (exchange.Context?.Resource is not { } resource) return "";
        try
        {
            var schema = resource.Subresource(exchange.Info.Subresource)?.Type.Schema ?? resource.Schema;
            return read(ObjectBody.MediaType(exchange.Http.Request.ContentType ?? "") switch
            {
                ProtobufBody.MediaType => schema.IsStructural ? null : ProtobufBody.Decode(exchange.Body, schema),
                "application/yaml" or PatchMediaTypes.ApplyYaml => Parse(YamlDocuments.ToJson(exchange.Body)),
                _ => Parse(exchange.Body),
            }) ?? "";
        }
        catch (Exception e)
            when (e is StatusException or DecodeException or JsonException or InvalidOperationException or ArgumentException)
        {
            return "";
        }
    }

    private static JsonNode? Parse(byte[] json) => JsonNode.Parse(json, documentOptions: ApiJson.ReadingDocuments);
}
