using System.Collections.Concurrent;
using System.Net;
using Google.Protobuf;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using MiniKube.Machinery.Hosting;

namespace MiniKube.Fakes;

/// <summary>IDs are hexadecimal.</summary>
/// <param name="Text">The whole span and its resource, for searching.</param>
public sealed record CollectedSpan(string Trace, string Id, string Parent, string Name, string Text);

/// <summary>Receives OTLP over gRPC on loopback.</summary>
public sealed class OtlpCollector : IAsyncDisposable
{
    private const int FrameHeader = 5;
    private readonly WebApplication _app;

    private OtlpCollector()
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.LeaveSignalsToProcess();
        builder.WebHost.UseKestrelCore().ConfigureKestrel(k => k.Listen(IPAddress.Loopback, 0, l => l.Protocols = HttpProtocols.Http2));
        _app = builder.Build();
        _app.Map("/opentelemetry.proto.collector.trace.v1.TraceService/Export", (IApplicationBuilder export) => export.Run(ReceiveAsync));
    }

    public ConcurrentQueue<CollectedSpan> Spans { get; } = new();

    public string Endpoint => new Uri(_app.Urls.Single()).Authority;

    public static async Task<OtlpCollector> StartAsync()
    {
        var collector = new OtlpCollector();
        await collector._app.StartAsync();
        return collector;
    }

    public ValueTask DisposeAsync() => _app.DisposeAsync();

    private async Task ReceiveAsync(HttpContext http)
    {
        var body = await ByteString.FromStreamAsync(http.Request.Body);
        foreach (var service in Fields(ByteString.CopyFrom(body.Span[FrameHeader..]), 1))
        {
            foreach (var span in Fields(service, 2).SelectMany(scope => Fields(scope, 2)))
            {
                string Hex(int number) => string.Concat(Fields(span, number).Select(id => Convert.ToHexStringLower(id.Span)));
                Spans.Enqueue(new CollectedSpan(Hex(1), Hex(2), Hex(4), Fields(span, 5).Single().ToStringUtf8(),
                    Fields(service, 1).Single().ToStringUtf8() + span.ToStringUtf8()));
            }
        }

        http.Response.ContentType = "application/grpc";
        await http.Response.Body.WriteAsync(new byte[FrameHeader]);
        http.Response.AppendTrailer("grpc-status", "0");
    }

    private static IEnumerable<ByteString> Fields(ByteString message, int number)
    {
        using var input = message.CreateCodedInput();
        while (input.ReadTag() is var tag and not 0)
        {
            if (WireFormat.GetTagFieldNumber(tag) == number) yield return input.ReadBytes();
            else input.SkipLastField();
        }
    }
}
