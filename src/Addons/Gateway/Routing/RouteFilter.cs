using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Addons.Gateway.Routing;

/// <summary>A filter of an HTTPRoute.</summary>
public sealed partial record RouteFilter : ApiRecord
{
    [JsonPropertyName("type")]
    public string Type { get => field ?? ""; init; }

    [JsonPropertyName("requestHeaderModifier")]
    public HeaderFilter? RequestHeaderModifier { get; init; }

    [JsonPropertyName("responseHeaderModifier")]
    public HeaderFilter? ResponseHeaderModifier { get; init; }

    [JsonPropertyName("requestRedirect")]
    public UrlFilter? RequestRedirect { get; init; }

    [JsonPropertyName("urlRewrite")]
    public UrlFilter? UrlRewrite { get; init; }

    [JsonPropertyName("requestMirror")]
    public MirrorFilter? RequestMirror { get; init; }

    [JsonPropertyName("cors")]
    public CorsFilter? Cors { get; init; }
}

public sealed partial record MirrorFilter : ApiRecord
{
    [JsonPropertyName("backendRef")]
    public BackendRef? BackendRef { get; init; }

    [JsonPropertyName("percent")]
    public int? Percent { get; init; }

    [JsonPropertyName("fraction")]
    public Fraction? Fraction { get; init; }
}

public sealed partial record Fraction : ApiRecord
{
    [JsonPropertyName("numerator")]
    public int Numerator { get; init; }

    [JsonPropertyName("denominator")]
    public int? Denominator { get; init; }
}

public sealed partial record CorsFilter : ApiRecord
{
    [JsonPropertyName("allowOrigins")]
    public IReadOnlyList<string> AllowOrigins { get => field ?? []; init; }

    [JsonPropertyName("allowMethods")]
    public IReadOnlyList<string> AllowMethods { get => field ?? []; init; }

    [JsonPropertyName("allowHeaders")]
    public IReadOnlyList<string> AllowHeaders { get => field ?? []; init; }

    [JsonPropertyName("exposeHeaders")]
    public IReadOnlyList<string> ExposeHeaders { get => field ?? []; init; }

    [JsonPropertyName("allowCredentials")]
    public bool? AllowCredentials { get; init; }

    [JsonPropertyName("maxAge")]
    public int? MaxAge { get; init; }
}

public sealed partial record BackendRef : ApiRecord
{
    [JsonPropertyName("group")]
    public string Group { get => field ?? ""; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("namespace")]
    public string? Namespace { get; init; }

    [JsonPropertyName("name")]
    public string Name { get => field ?? ""; init; }

    [JsonPropertyName("port")]
    public int? Port { get; init; }

    [JsonPropertyName("weight")]
    public int? Weight { get; init; }

    [JsonPropertyName("filters")]
    public IReadOnlyList<RouteFilter> Filters { get => field ?? []; init; }
}

public sealed partial record HeaderFilter : ApiRecord
{
    [JsonPropertyName("set")]
    public IReadOnlyList<HeaderValue> Set { get => field ?? []; init; }

    [JsonPropertyName("add")]
    public IReadOnlyList<HeaderValue> Add { get => field ?? []; init; }

    [JsonPropertyName("remove")]
    public IReadOnlyList<string> Remove { get => field ?? []; init; }
}

public sealed partial record HeaderValue : ApiRecord
{
    [JsonPropertyName("name")]
    public string Name { get => field ?? ""; init; }

    [JsonPropertyName("value")]
    public string Value { get => field ?? ""; init; }
}

/// <summary>A redirect, or a rewrite, which has only a hostname and a path.</summary>
public sealed partial record UrlFilter : ApiRecord
{
    [JsonPropertyName("scheme")]
    public string? Scheme { get; init; }

    [JsonPropertyName("hostname")]
    public string? Hostname { get; init; }

    [JsonPropertyName("path")]
    public PathModifier? Path { get; init; }

    [JsonPropertyName("port")]
    public int? Port { get; init; }

    [JsonPropertyName("statusCode")]
    public int? StatusCode { get; init; }
}

public sealed partial record PathModifier : ApiRecord
{
    [JsonPropertyName("type")]
    public string Type { get => field ?? ""; init; }

    [JsonPropertyName("replaceFullPath")]
    public string? ReplaceFullPath { get; init; }

    [JsonPropertyName("replacePrefixMatch")]
    public string? ReplacePrefixMatch { get; init; }
}
