using System.IO.Pipelines;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Time.Testing;
using MiniKube.ControlPlane.Store.Tuning;

namespace MiniKube.Store.Tests.Tuning;

public sealed class DirectCallsTests
{
    private static readonly Marshaller<byte[]> Bytes = new((_, _) => { }, context => new byte[context.PayloadLength]);
    private static readonly Method<byte[], byte[]> Method = new(MethodType.Unary, "Service", "Method", Bytes, Bytes);

    private readonly FakeTimeProvider _time = new();
    private readonly Pipe _body = new(new PipeOptions(readerScheduler: PipeScheduler.Inline, useSynchronizationContext: false));
    private readonly DefaultHttpContext _http = new();
    private string? _passedOn;

    [Theory]
    [InlineData("")]
    [InlineData("0000")]
    [InlineData("0000000002AA")]
    [InlineData("0000000001AABB")]
    [InlineData("0100000001AA")]
    [InlineData("0000010001")]
    [InlineData("00FFFFFFFF")]
    public async Task What_is_not_one_small_message_is_passed_on_unread(string body)
    {
        var call = Start((_, _) => throw new InvalidOperationException("must not be called"));
        await SendAsync(body);
        await call;
        Assert.Equal(body, _passedOn);
    }

    [Fact]
    public async Task A_message_in_pieces_reaches_the_handler_and_its_refusal_the_client()
    {
        var call = Start((request, _) => throw new RpcException(new Status(StatusCode.OutOfRange, $"{request.Length} bytes: 100% ä\n")));
        await SendAsync("0000000002AABB");
        await call;
        Assert.Equal(("11", "2 bytes: 100%25 %C3%A4%0A"), Answer());
    }

    [Theory]
    [InlineData("2S", true)]
    [InlineData("2000m", false)]
    [InlineData("2000000u", true)]
    public async Task The_deadline_ends_the_wait_for_the_request_and_for_the_handler(string timeout, bool requestArrives)
    {
        _http.Request.Headers.GrpcTimeout = timeout;
        if (requestArrives) await SendAsync("0000000000");
        var call = Start((_, _) => new TaskCompletionSource<byte[]>().Task);
        _time.Advance(TimeSpan.FromSeconds(1.9));
        Assert.False(call.IsCompleted);
        _time.Advance(TimeSpan.FromSeconds(0.2));
        await call;
        Assert.Equal(("4", "context deadline exceeded"), Answer());
    }

    [Theory]
    [InlineData("token")]
    [InlineData("authorization")]
    public async Task A_handler_that_finds_authentication_enabled_meanwhile_gets_the_credentials(string header)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest("CN=alice", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(_time.GetUtcNow(), _time.GetUtcNow().AddDays(1));
        (_http.Request.Headers[header], _http.Connection.ClientCertificate) = ("abc.7", certificate);
        await SendAsync("0000000000");
        await Start((_, call) => throw new RpcException(new Status(StatusCode.PermissionDenied,
            $"{call.RequestHeaders.GetValue("token")} {call.AuthContext.FindPropertiesByName("x509_common_name").Single().Value}")));
        Assert.Equal(("7", "abc.7 alice"), Answer());
    }

    [Fact]
    public async Task Values_on_both_sides_of_the_limit_are_stored_and_read()
    {
        await using var store = await LocalStore.StartAsync();
        var kv = new KV.KVClient(store.Channel);
        var key = ByteString.CopyFromUtf8("key");
        foreach (var size in (int[])[0, 1000, 65_000, 66_000, 1_400_000])
        {
            var value = ByteString.CopyFrom([.. Enumerable.Range(size, size).Select(i => (byte)i)]);
            await kv.PutAsync(new PutRequest { Key = key, Value = value }, deadline: DateTime.UtcNow.AddYears(1));
            Assert.Equal(value, Assert.Single((await kv.RangeAsync(new RangeRequest { Key = key })).Kvs).Value);
        }
    }

    private (string, string) Answer() => (_http.Response.Headers.GrpcStatus.ToString(), _http.Response.Headers.GrpcMessage.ToString());

    private async Task SendAsync(string hex)
    {
        foreach (var b in Convert.FromHexString(hex)) await _body.Writer.WriteAsync(new[] { b });
        await _body.Writer.CompleteAsync();
    }

    private Task Start(UnaryServerMethod<byte[], byte[]> handler)
    {
        var direct = new DirectCalls(() => true, _time);
        direct.AddMethod(Method, handler);
        var request = _http.Request;
        (request.Method, request.Protocol, request.ContentType, request.Path) = ("POST", "HTTP/2", "application/grpc", Method.FullName);
        _http.Features.Set<IRequestBodyPipeFeature>(new Body(_body.Reader));
        return direct.HandleAsync(_http, async http =>
        {
            using var rest = new MemoryStream();
            await http.Request.BodyReader.CopyToAsync(rest, CancellationToken.None);
            _passedOn = Convert.ToHexString(rest.ToArray());
        });
    }

    private sealed record Body(PipeReader Reader) : IRequestBodyPipeFeature;
}
