using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Http;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Host.Api;

/// <summary>The JSON of the host's own routes: members in camel case, no nulls, and unknown members are refused.</summary>
/// <param name="bodies">The types that are not in <see cref="ProtocolJson"/>.</param>
internal sealed partial class TestingJson(IJsonTypeInfoResolver bodies)
{
    private readonly JsonSerializerOptions _options = new()
    {
        TypeInfoResolver = JsonTypeInfoResolver.Combine(ProtocolJson.Default, bodies),
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
        MaxDepth = 1000,
    };

    public JsonTypeInfo<T> Of<T>() => _options.GetTypeInfo<T>();

    /// <exception cref="StatusException">400, if the body is not a <typeparamref name="T"/> or has a member that it lacks.</exception>
    public async Task<T> ReadAsync<T>(HttpContext http)
        where T : class
    {
        try
        {
            return await JsonSerializer.DeserializeAsync(http.Request.Body, Of<T>(), http.RequestAborted)
                ?? throw ApiErrors.BadRequest("the body must be a JSON object");
        }
        catch (JsonException e)
        {
            throw ApiErrors.BadRequest(Explain(e), e);
        }
    }

    public async Task WriteAsync(HttpContext http, object result)
    {
        var body = JsonSerializer.SerializeToUtf8Bytes(result, _options.GetTypeInfo(result.GetType()));
        (http.Response.ContentType, http.Response.ContentLength) = ("application/json", body.Length);
        await http.Response.Body.WriteAsync(body, http.RequestAborted);
    }

    /// <summary>The reason, without the names of our types.</summary>
    public static string Explain(JsonException error) =>
        UnknownMember().Match(error.Message) is { Success: true } unknown ? $"unknown field \"{unknown.Groups[1].Value}\""
        : MissingMembers().Match(error.Message) is { Success: true } missing ? $"required fields are missing: {missing.Groups[1].Value}"
        : error.Path is null or "$" ? "the body must be a JSON object"
        : $"invalid value for {error.Path.TrimStart('$', '.')}";

    [GeneratedRegex("^The JSON property '(.*)' could not be mapped")]
    private static partial Regex UnknownMember();

    [GeneratedRegex(@"missing required properties including: (.*)\.")]
    private static partial Regex MissingMembers();
}
