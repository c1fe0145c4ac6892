using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Http;
using MiniKube.Testing.Host.Faults;

namespace MiniKube.Testing.Host.Api;

/// <summary>The JSON of the host's own routes: members and enums in camel case, no nulls, and unknown members are refused.</summary>
internal static partial class TestingJson
{
    private static readonly JsonSerializerOptions Options = new()
    {
        TypeInfoResolver = RouteBodies.Default,
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
        MaxDepth = 1000,
        Converters = { new JsonStringEnumConverter<FaultState>(JsonNamingPolicy.CamelCase, allowIntegerValues: false) },
    };

    public static JsonTypeInfo<T> Of<T>() => (JsonTypeInfo<T>)Options.GetTypeInfo(typeof(T));

    public static async Task WriteAsync(HttpContext http, object result)
    {
        var body = JsonSerializer.SerializeToUtf8Bytes(result, Options.GetTypeInfo(result.GetType()));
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
