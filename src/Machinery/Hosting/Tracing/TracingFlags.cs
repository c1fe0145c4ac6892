using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Tracing;

namespace MiniKube.Machinery.Hosting.Tracing;

/// <summary>The tracing flag of every component that a change passes through.</summary>
public sealed record TracingFlags
{
    [Flag("trace-file", "File in which to record the steps of recent changes for `mk trace`. If empty, none are recorded.")]
    public string File { get; init; } = "";
}

/// <summary>Kubernetes' TracingConfiguration: the collector that gets spans by OTLP over gRPC, and how many of them.</summary>
public sealed record TraceExport(Uri Endpoint, int SamplingRatePerMillion)
{
    /// <summary>Applies the defaults of Kubernetes to the fields that are null.</summary>
    /// <exception cref="FormatException">A value is not valid. The message begins with the name of its field.</exception>
    public static TraceExport Of(string? endpoint, int? samplingRatePerMillion)
    {
        if (samplingRatePerMillion is < 0 or > Tracer.Million)
            throw new FormatException(
                $"samplingRatePerMillion: Invalid value: {samplingRatePerMillion}: sampling rate must be between 0 and one million");
        return new TraceExport(ParseEndpoint(endpoint ?? "localhost:4317")
            ?? throw new FormatException($"endpoint: Invalid value: \"{endpoint}\": must be HOST:PORT or dns:///HOST:PORT"),
            samplingRatePerMillion ?? 0);
    }

    /// <summary>Null unless the text is a target of gRPC with a host and a port. As in Kubernetes, there is no TLS.</summary>
    public static Uri? ParseEndpoint(string text)
    {
        const string Dns = "dns:///";
        var address = text.StartsWith(Dns, StringComparison.Ordinal) ? text[Dns.Length..] : text;
        return Uri.TryCreate("http://" + address, UriKind.Absolute, out var uri)
            && uri is { PathAndQuery: "/", UserInfo: "", Fragment: "", Port: > 0 }
            && address.EndsWith($":{uri.Port}", StringComparison.Ordinal)
            ? uri
            : null;
    }
}
