using Microsoft.AspNetCore.Http;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ControlPlane.ApiServer.Http.Kubelets;

/// <summary>Forwards responses of kubelets to clients.</summary>
internal static class KubeletAnswers
{
    private const int MaxErrorText = 4096;

    /// <summary>The error of the kubelet, with its own message.</summary>
    public static async Task<StatusException> ErrorAsync(HttpResponseMessage answer, CancellationToken cancellationToken)
    {
        string text = await TextAsync(answer, cancellationToken);
        var code = (int)answer.StatusCode;
        if (text.StartsWith("{\"", StringComparison.Ordinal) && text.Contains("\"Status\"", StringComparison.Ordinal))
            return ApiErrors.FromResponse(code, System.Text.Encoding.UTF8.GetBytes(text));
        return code switch
        {
            StatusCodes.Status400BadRequest => ApiErrors.BadRequest(text),
            StatusCodes.Status401Unauthorized or StatusCodes.Status403Forbidden =>
                ApiErrors.InternalError($"the kubelet rejected the API server's credentials: {text}"),
            StatusCodes.Status404NotFound => ApiErrors.FromResponse(code, System.Text.Encoding.UTF8.GetBytes(text)),
            StatusCodes.Status429TooManyRequests => new StatusException(ApiErrors.FromResponse(code, []).Status with { Message = text }),
            _ => ApiErrors.InternalError(text),
        };
    }

    /// <summary>Forwards the body as it arrives, until one side closes the connection.</summary>
    public static async Task StreamAsync(HttpResponseMessage answer, HttpResponse response, CancellationToken cancellationToken)
    {
        await response.StartAsync(cancellationToken);
        Stream body = await answer.Content.ReadAsStreamAsync(cancellationToken);
        try
        {
            while (true)
            {
                Memory<byte> space = response.BodyWriter.GetMemory(16 * 1024);
                int read = await body.ReadAsync(space, cancellationToken);
                if (read == 0)
                    return;
                response.BodyWriter.Advance(read);
                await response.BodyWriter.FlushAsync(cancellationToken);
            }
        }
        catch (Exception e) when (e is IOException or HttpRequestException or OperationCanceledException)
        {
            // One side has disconnected.
        }
    }

    private static async Task<string> TextAsync(HttpResponseMessage answer, CancellationToken cancellationToken)
    {
        try
        {
            await using Stream body = await answer.Content.ReadAsStreamAsync(cancellationToken);
            var bytes = new byte[MaxErrorText];
            int length = await body.ReadAtLeastAsync(bytes, bytes.Length, throwOnEndOfStream: false, cancellationToken);
            return System.Text.Encoding.UTF8.GetString(bytes, 0, length).Trim();
        }
        catch (Exception e) when (e is IOException or HttpRequestException)
        {
            return $"the response of the kubelet cannot be read: {e.Message}";
        }
    }
}
