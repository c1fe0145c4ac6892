using Google.Protobuf;
using Grpc.Core;
using Kms.V2;

namespace MiniKube.Fakes;

/// <summary>A KMS plugin that "encrypts" by reversing.</summary>
public sealed class FakeKms : KeyManagementService.KeyManagementServiceBase
{
    private int _decryptions;

    public string KeyId { get; set; } = "1";

    public bool IsDown { get; set; }

    public int Decryptions => _decryptions;

    public override Task<StatusResponse> Status(StatusRequest request, ServerCallContext context) =>
        Answer(new StatusResponse { Version = "v2", Healthz = "ok", KeyId = KeyId });

    public override Task<EncryptResponse> Encrypt(EncryptRequest request, ServerCallContext context) => Answer(new EncryptResponse
    {
        Ciphertext = Reversed(request.Plaintext),
        KeyId = KeyId,
        Annotations = { ["kms.example.com"] = ByteString.CopyFromUtf8("a") },
    });

    public override Task<DecryptResponse> Decrypt(DecryptRequest request, ServerCallContext context)
    {
        Interlocked.Increment(ref _decryptions);
        Assert.Equal("a", request.Annotations["kms.example.com"].ToStringUtf8());
        return Answer(new DecryptResponse { Plaintext = Reversed(request.Ciphertext) });
    }

    private static ByteString Reversed(ByteString bytes) => ByteString.CopyFrom([.. Enumerable.Reverse(bytes)]);

    private Task<T> Answer<T>(T response) =>
        IsDown ? throw new RpcException(new Status(StatusCode.Unavailable, "sealed")) : Task.FromResult(response);
}
