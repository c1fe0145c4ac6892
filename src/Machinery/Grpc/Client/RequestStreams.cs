using Grpc.Core;

namespace MiniKube.Machinery.Grpc.Client;

public static class RequestStreams
{
    /// <summary>Use instead of <c>WriteAsync</c>, which throws the errors of HTTP if the server closes the connection meanwhile.</summary>
    /// <exception cref="RpcException">The call has failed.</exception>
    public static async Task SendAsync<T>(this IClientStreamWriter<T> requests, T message, CancellationToken cancellationToken)
    {
        try
        {
            await requests.WriteAsync(message, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (e is HttpRequestException or IOException)
        {
            throw new RpcException(new Status(StatusCode.Unavailable, $"connection error: {e.Message}", e));
        }
    }
}
