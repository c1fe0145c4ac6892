using System.Diagnostics;
using MiniKube.Machinery.Hosting.Streams;
using MiniKube.Machinery.Portability;
using OpenTelemetry;
using OpenTelemetry.Exporter;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;

namespace MiniKube.Machinery.Hosting.Tracing;

/// <summary>Sends the spans of one service to a collector, by OTLP over gRPC. Only this type loads OpenTelemetry's libraries.</summary>
public sealed class OtlpOutput : IDisposable
{
    private const int BatchSize = 512;

    private readonly OtlpTraceExporter _exporter;
    private readonly BatchActivityExportProcessor _batches;
    private readonly TracerProvider _provider;

    public OtlpOutput(string service, Uri endpoint)
    {
        _exporter = new OtlpTraceExporter(Options(endpoint));
        _batches = new BatchActivityExportProcessor(_exporter, scheduledDelayMilliseconds: 1000, maxExportBatchSize: BatchSize);
        // The provider only names the service. With a source, it would also get the spans of other components in this process.
        _provider = Sdk.CreateTracerProviderBuilder().SetResourceBuilder(ResourceBuilder.CreateDefault().AddService(service))
            .AddProcessor(_batches).Build();
    }

    /// <summary>Queues a span. It is dropped if the collector does not keep up.</summary>
    public void Add(Activity span) => _batches.OnEnd(span);

    /// <summary>Sends spans at once, and returns whether the collector has accepted them. Do not mix it with <see cref="Add"/>.</summary>
    public bool Send(IEnumerable<Activity> spans) =>
        spans.Chunk(BatchSize).All(batch => _exporter.Export(new Batch<Activity>(batch, batch.Length)) == ExportResult.Success);

    public void Dispose()
    {
        _provider.Dispose();
        _batches.Dispose();
        _exporter.Dispose();
    }

    private static OtlpExporterOptions Options(Uri endpoint)
    {
        var options = new OtlpExporterOptions { Endpoint = endpoint, Protocol = OtlpExportProtocol.Grpc };
        var hasTls = endpoint.Scheme == Uri.UriSchemeHttps;
        if (hasTls) SystemAuthorities.Require();
        // Only the library's own client reads the certificates that these variables name.
        string[] certificates = ["OTEL_EXPORTER_OTLP_CERTIFICATE", "OTEL_EXPORTER_OTLP_CLIENT_CERTIFICATE"];
        if (hasTls && certificates.Any(name => Environment.GetEnvironmentVariable(name) is { Length: > 0 })) return options;
        // .NET cannot send HTTP/2 without TLS through a proxy.
        options.HttpClientFactory = () => new HttpClient(new SocketsHttpHandler
        {
            UseProxy = hasTls,
            Proxy = EnvironmentProxy.OfProcess,
            ConnectCallback = HttpConnections.ConnectAsync,
        })
        {
            Timeout = TimeSpan.FromMilliseconds(options.TimeoutMilliseconds),
            MaxResponseContentBufferSize = options.MaxResponseSizeBytes,
        };
        return options;
    }
}
