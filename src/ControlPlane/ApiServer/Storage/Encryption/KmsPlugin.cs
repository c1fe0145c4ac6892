using System.Security.Cryptography;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Kms.V2;
using MiniKube.Machinery.Grpc.Client;

namespace MiniKube.ControlPlane.ApiServer.Storage.Encryption;

/// <summary>The calls to a KMS v2 plugin. Each has a deadline, and fails with <see cref="CryptographicException"/> only.</summary>
internal sealed class KmsPlugin : IDisposable
{
    private const int MaxIdBytes = 1024;
    private const int MaxAnnotationBytes = 32 * 1024;

    private readonly GrpcChannel _channel;
    private readonly KeyManagementService.KeyManagementServiceClient _client;
    private readonly TimeSpan _timeout;

    public KmsPlugin(string endpoint, TimeSpan timeout)
    {
        _channel = GrpcChannels.Open(endpoint, new ChannelSettings { MaxReceiveMessageSize = 4 * MaxAnnotationBytes });
        _client = new KeyManagementService.KeyManagementServiceClient(_channel);
        _timeout = timeout;
    }

    /// <summary>The id of the key that the plugin encrypts with now.</summary>
    public async Task<string> KeyIdAsync()
    {
        StatusResponse status = await CallAsync(o => _client.StatusAsync(new StatusRequest(), o));
        if (status.Healthz != "ok") throw new CryptographicException($"got unexpected healthz status: {status.Healthz}");
        if (status.Version is not ("v2" or "v2beta1"))
            throw new CryptographicException($"expected KMSv2 API version v2, got {status.Version}");
        return status.KeyId.Length is > 0 and <= MaxIdBytes ? status.KeyId : throw new CryptographicException("got invalid KMSv2 KeyID");
    }

    /// <returns>What is stored with every value that is encrypted with this seed.</returns>
    public async Task<EncryptedObject> WrapAsync(byte[] seed)
    {
        var request = new EncryptRequest { Plaintext = ByteString.CopyFrom(seed), Uid = Guid.NewGuid().ToString("D") };
        EncryptResponse response = await CallAsync(o => _client.EncryptAsync(request, o));
        var envelope = new EncryptedObject
        {
            KeyID = response.KeyId,
            EncryptedDEKSource = response.Ciphertext,
            Annotations = { response.Annotations },
            EncryptedDEKSourceType = EncryptedDEKSourceType.HkdfSha256XnonceAesGcmSeed,
        };
        Validate(envelope);
        return envelope;
    }

    public async Task<byte[]> UnwrapAsync(EncryptedObject envelope)
    {
        var request = new DecryptRequest
        {
            Ciphertext = envelope.EncryptedDEKSource,
            Uid = Guid.NewGuid().ToString("D"),
            KeyId = envelope.KeyID,
            Annotations = { envelope.Annotations },
        };
        byte[] seed = (await CallAsync(o => _client.DecryptAsync(request, o))).Plaintext.ToByteArray();
        return seed.Length == KmsProvider.SeedSize ? seed : throw new CryptographicException("the plugin returned a key of the wrong size");
    }

    public static void Validate(EncryptedObject envelope)
    {
        if (envelope.KeyID.Length is 0 or > MaxIdBytes || envelope.EncryptedDEKSource.Length is 0 or > MaxIdBytes)
            throw new CryptographicException($"the key ID and the encrypted key must have 1 to {MaxIdBytes} bytes");
        if (envelope.Annotations.Sum(a => a.Key.Length + a.Value.Length) > MaxAnnotationBytes)
            throw new CryptographicException($"the annotations have more than {MaxAnnotationBytes} bytes");
        if (!Enum.IsDefined(envelope.EncryptedDEKSourceType)) throw new CryptographicException("unknown encryptedDEKSourceType");
    }

    public void Dispose() => _channel.Dispose();

    private async Task<T> CallAsync<T>(Func<CallOptions, AsyncUnaryCall<T>> start)
    {
        try
        {
            using AsyncUnaryCall<T> call = start(new CallOptions(deadline: DateTime.UtcNow + _timeout));
            return await call;
        }
        catch (Exception e) when (e is RpcException or ObjectDisposedException)
        {
            throw new CryptographicException($"the KMS plugin failed: {(e as RpcException)?.Status.Detail ?? e.Message}", e);
        }
    }
}
