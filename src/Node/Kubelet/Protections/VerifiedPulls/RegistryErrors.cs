using System.Net;
using System.Text;
using System.Text.Json;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.Node.Kubelet.Protections.VerifiedPulls;

/// <summary>What a registry says about a request that it has refused.</summary>
internal static class RegistryErrors
{
    private const int MaxBodyBytes = 16 * 1024, MaxTextLength = 200;
    private static readonly TimeSpan BodyTimeout = TimeSpan.FromSeconds(10);

    /// <summary>How long the server asks the client to wait, if it does.</summary>
    public static TimeSpan? RetryAfter(HttpResponseMessage response) =>
        response.Headers.RetryAfter is { } header ? header.Delta ?? header.Date - response.Headers.Date : null;

    /// <summary>Returns the text to append to the status. Any server that the node can reach may have sent the response, so it quotes only
    /// errors in the format of the OCI distribution specification, and the plain text of a rate limit.</summary>
    /// <param name="isFromRegistry">False after a redirect to another server, and for a token server.</param>
    public static async Task<string> ExplainAsync(HttpResponseMessage response, bool isFromRegistry, CancellationToken cancellationToken)
    {
        var isRateLimit = response.StatusCode == HttpStatusCode.TooManyRequests;
        var body = isFromRegistry || isRateLimit ? await ReadAsync(response, cancellationToken) : [];
        var isText = isFromRegistry && isRateLimit && response.Content.Headers.ContentType?.MediaType == "text/plain";
        var message = (Errors(body) ?? (isText ? Encoding.UTF8.GetString(body) : "")).Trim();
        message = LongText.Shorten(string.Concat(message.Select(c => char.IsControl(c) ? ' ' : c)), MaxTextLength);
        return (response.Headers.RetryAfter is { } wait ? $" (Retry-After: {wait})" : "")
            + (message.Length > 0 ? " - Server message: " + message : "");
    }

    private static string? Errors(byte[] body)
    {
        try
        {
            return string.Join("; ", ImageJson.Parse(body)["errors"].Items.Where(error => error["code"].Text is not null)
                .Select(error => $"{error["code"].Text!.ToLowerInvariant().Replace('_', ' ')}: {error["message"].Text}"));
        }
        catch (Exception e) when (e is JsonException or InvalidDataException or InvalidOperationException)
        {
            return null;
        }
    }

    private static async Task<byte[]> ReadAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(BodyTimeout);
        try
        {
            await response.Content.LoadIntoBufferAsync(MaxBodyBytes, limit.Token);
            return await response.Content.ReadAsByteArrayAsync(limit.Token);
        }
        catch (Exception e) when (e is HttpRequestException or IOException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return [];
        }
    }
}
