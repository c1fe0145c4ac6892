using System.Buffers;
using System.Diagnostics;
using System.Globalization;
using System.IO.Compression;
using System.Net.Http.Headers;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace MiniKube.Benchmarks.Api;

/// <summary>Creates and lists the pods of a Deployment with the requests of a Go client. <c>testdata/pod.pb</c> is what client-go sends
/// for <c>testdata/pod.json</c>, with all its zero values.</summary>
internal sealed class GoPods(ApiLoad load)
{
    public const string Namespace = "shop";

    private const string Pods = $"/api/v1/namespaces/{Namespace}/pods";
    private const int MaxPodBytes = 8192;
    private const int ReadBytes = 64 * 1024;

    private static readonly string Folder = Path.Combine(AppContext.BaseDirectory, "Api", "testdata");
    private static readonly byte[] InProtobuf = File.ReadAllBytes(Path.Combine(Folder, "pod.pb"));
    private static readonly byte[] InJson =
        JsonSerializer.SerializeToUtf8Bytes(JsonNode.Parse(File.ReadAllBytes(Path.Combine(Folder, "pod.json"))));

    private int _count;
    private int _listBytes;

    /// <summary>The pod with the last five digits of the number at the end of its name.</summary>
    public static byte[] Body(int number, bool protobuf)
    {
        byte[] body = [.. protobuf ? InProtobuf : InJson];
        (number % 100_000).TryFormat(body.AsSpan(body.AsSpan().IndexOf("xxxxx"u8)), out _, "D5", CultureInfo.InvariantCulture);
        return body;
    }

    /// <summary>Creates a pod and reads the response.</summary>
    public async Task CreateAsync(bool protobuf)
    {
        var body = new ByteArrayContent(Body(Interlocked.Increment(ref _count), protobuf));
        body.Headers.ContentType = new MediaTypeHeaderValue(protobuf ? MeasuredServer.Protobuf : MeasuredServer.Json);
        using var response = await load.Server.OpenAsync(HttpMethod.Post, Pods, body, protobuf);
        await response.Content.CopyToAsync(Stream.Null);
    }

    /// <summary>Reads a pod. The first one that was created has the number 1.</summary>
    public async Task GetAsync(int number, bool protobuf)
    {
        using var response = await load.Server.OpenAsync(HttpMethod.Get, $"{Pods}/web-7d9c8b6f5d-{number:D5}", protobuf: protobuf);
        await response.Content.CopyToAsync(Stream.Null);
    }

    /// <summary>Lists the pods, and then checks that all are there.</summary>
    /// <returns>The milliseconds until the last byte.</returns>
    public async Task<double> CheckedListAsync()
    {
        var buffer = new byte[_count * MaxPodBytes];
        Array.Fill(buffer, byte.MaxValue); // so that the page faults do not count
        var clock = Stopwatch.StartNew();
        using var response = await load.Server.OpenAsync(HttpMethod.Get, Pods, protobuf: true);
        await using var content = await response.Content.ReadAsStreamAsync();
        _listBytes = await content.ReadAtLeastAsync(buffer, buffer.Length, throwOnEndOfStream: false);
        var elapsed = clock.Elapsed.TotalMilliseconds;
        var listed = ApiAnswers.CountPods(buffer.AsSpan(0, _listBytes));
        return listed == _count ? elapsed : throw new InvalidDataException($"the list has {listed} of {_count} pods");
    }

    /// <summary>Reads the rows that <c>kubectl get pods</c> asks for, in one page.</summary>
    public async Task GetTableAsync()
    {
        using var response = await load.Server.OpenAsync(HttpMethod.Get, Pods, gzip: true, table: true);
        await response.Content.CopyToAsync(Stream.Null);
    }

    /// <summary>Lists the pods, and checks that the response is as long as that of <see cref="CheckedListAsync"/>. Only the list's
    /// resourceVersion may have grown since.</summary>
    public async Task ListAsync(bool gzip)
    {
        using var response = await load.Server.OpenAsync(HttpMethod.Get, Pods, protobuf: true, gzip: gzip);
        await using var received = await response.Content.ReadAsStreamAsync();
        await using var content = gzip ? new GZipStream(received, CompressionMode.Decompress) : received;
        using var buffer = MemoryPool<byte>.Shared.Rent(ReadBytes);
        var length = 0;
        for (int read; (read = await content.ReadAsync(buffer.Memory)) > 0;) length += read;
        if (length < _listBytes) throw new InvalidDataException($"the list has {length} of {_listBytes} bytes");
    }
}
