using System.Buffers;
using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Grpc.Core;
using MiniKube.Machinery.Tracing;

namespace MiniKube.ControlPlane.Store.Tuning;

/// <summary>
/// The context of one of the <see cref="DirectCalls"/>. Its only metadata is its trace and its credentials, which matter if
/// authentication is enabled while it runs. It does not refer to the HTTP request, because a handler may still run after the deadline.
/// Only a call that has to wait starts a timer.
/// </summary>
/// <param name="timeout">A valid <c>grpc-timeout</c>, or empty.</param>
internal sealed class DirectCall(string method, string timeout, TimeProvider time) : ServerCallContext, IDisposable
{
    private const string CommonName = "x509_common_name";

    /// <summary>Timers do not reach much further.</summary>
    private const double MaxSeconds = 30 * 24 * 3600;

    private readonly DateTime _deadline = timeout.Length == 0 ? DateTime.MaxValue : time.GetUtcNow().UtcDateTime + Parse(timeout);
    private CancellationTokenSource? _late;
    private CancellationToken _token;

    /// <summary>Whether the request has arrived, and was given to the handler.</summary>
    public bool HasStarted { get; set; }

    public string? Token { get; init; }

    public string? TraceParent { get; init; }

    public X509Certificate2? Certificate { get; init; }

    protected override string MethodCore => method;

    protected override string HostCore => "";

    protected override string PeerCore => "";

    protected override DateTime DeadlineCore => _deadline;

    protected override Metadata RequestHeadersCore => (Token ?? TraceParent) is null ? Metadata.Empty
        : [.. Entry("token", Token), .. Entry(Tracer.Header, TraceParent)];

    protected override Metadata ResponseTrailersCore => Metadata.Empty;

    protected override AuthContext AuthContextCore => Certificate?.GetNameInfo(X509NameType.SimpleName, forIssuer: false) is { } name
        ? new(CommonName, new() { [CommonName] = [AuthProperty.Create(CommonName, Encoding.UTF8.GetBytes(name))] })
        : new(null, []);

    protected override Status StatusCore { get; set; }

    protected override WriteOptions? WriteOptionsCore { get; set; }

    /// <summary>Is cancelled at the deadline.</summary>
    protected override CancellationToken CancellationTokenCore
    {
        get
        {
            if (_late is not null || timeout.Length == 0) return _token;
            var left = _deadline - time.GetUtcNow().UtcDateTime;
            _late = new CancellationTokenSource(left > TimeSpan.Zero ? left : TimeSpan.Zero, time);
            return _token = _late.Token;
        }
    }

    public void Dispose() => _late?.Dispose();

    protected override ContextPropagationToken CreatePropagationTokenCore(ContextPropagationOptions? options) =>
        throw new NotSupportedException("A direct call cannot be propagated.");

    protected override Task WriteResponseHeadersAsyncCore(Metadata responseHeaders) =>
        throw new NotSupportedException("A direct call has no metadata.");

    private static Metadata.Entry[] Entry(string name, string? value) => value is null ? [] : [new(name, value)];

    private static TimeSpan Parse(string timeout)
    {
        var unit = timeout[^1] switch { 'H' => 3600, 'M' => 60, 'S' => 1, 'm' => 1e-3, 'u' => 1e-6, _ => 1e-9 };
        return TimeSpan.FromSeconds(Math.Min(int.Parse(timeout.AsSpan(..^1), CultureInfo.InvariantCulture) * unit, MaxSeconds));
    }
}

/// <summary>Gives a marshaller the bytes of a request.</summary>
internal sealed class ReceivedMessage(ReadOnlySequence<byte> payload) : DeserializationContext
{
    public override int PayloadLength => (int)payload.Length;

    public override ReadOnlySequence<byte> PayloadAsReadOnlySequence() => payload;
}

/// <summary>Frames a response for a marshaller that announces its length first, as protobuf's do.</summary>
internal sealed class SentMessage(IBufferWriter<byte> output) : SerializationContext
{
    /// <summary>Before each message: whether it is compressed, and its length.</summary>
    public const int HeaderBytes = 5;

    public override void SetPayloadLength(int payloadLength)
    {
        var header = output.GetSpan(HeaderBytes);
        header[0] = 0;
        BinaryPrimitives.WriteInt32BigEndian(header[1..], payloadLength);
        output.Advance(HeaderBytes);
    }

    public override IBufferWriter<byte> GetBufferWriter() => output;

    public override void Complete()
    {
    }
}
