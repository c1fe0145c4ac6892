using System.Globalization;
using System.Net.Http.Headers;
using MiniKube.Machinery.Api;

namespace MiniKube.Cli.Mk.Resources;

/// <summary>What <c>-v</c> prints to standard error, at kubectl's levels: each response from 6, the headers of requests from 7, and the
/// other headers and the bodies from 8. Credentials are masked.</summary>
internal sealed class RequestLog(int level, TimeProvider time, HttpMessageHandler connections) : DelegatingHandler(connections)
{
    public const int LowestLevel = 6;

    private int MaxBodyLength => level switch { 8 => 1024, 9 => 10_240, _ => int.MaxValue };

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var subject = $"verb=\"{request.Method}\" url={GoText.Quote(request.RequestUri!.AbsoluteUri)}";
        if (level >= 8 && request.Content is { } sent) await WriteBodyAsync("Request Body", sent, cancellationToken);
        if (level >= 7) await WriteAsync($"\"Request\" {subject} {Headers(request.Headers, request.Content)}");
        var began = time.GetTimestamp();
        HttpResponseMessage? response = null;
        try
        {
            response = await base.SendAsync(request, cancellationToken);
        }
        finally
        {
            var status = response is null ? "" : $"{(int)response.StatusCode} {response.ReasonPhrase}";
            var headers = level >= 8 && response is not null ? Headers(response.Headers, response.Content) + " " : "";
            await WriteAsync(string.Create(CultureInfo.InvariantCulture,
                $"\"Response\" {subject} status=\"{status}\" {headers}milliseconds={time.GetElapsedTime(began).TotalMilliseconds:0}"));
        }

        // Watches and logs have no end to wait for.
        if (level >= 8 && response.Content.Headers.ContentType?.MediaType == "application/json"
            && !request.RequestUri.Query.Contains("watch=", StringComparison.Ordinal)
            && !request.RequestUri.AbsolutePath.Contains("/watch/", StringComparison.Ordinal))
            await WriteBodyAsync("Response Body", response.Content, cancellationToken);
        return response;
    }

    private static string Headers(HttpHeaders headers, HttpContent? content) => "headers=<\n" + string.Concat(
        headers.NonValidated.Concat(content is null ? [] : content.Headers.NonValidated).OrderBy(h => h.Key, StringComparer.Ordinal)
            .SelectMany(h => h.Value.Select(v => $"\t{h.Key}: {(h.Key == "Authorization" ? v.Split(' ')[0] + " <masked>" : v)}\n"))) + " >";

    private async Task WriteBodyAsync(string title, HttpContent content, CancellationToken cancellationToken)
    {
        var body = (await content.ReadAsStringAsync(cancellationToken)).TrimEnd();
        if (body.Length > MaxBodyLength) body = $"{body[..MaxBodyLength]} [truncated {body.Length - MaxBodyLength} chars]";
        await WriteAsync($"\"{title}\" body=<\n\t{body.ReplaceLineEndings("\n\t")}\n >");
    }

    private Task WriteAsync(string text) => Console.Error.WriteLineAsync(
        string.Create(CultureInfo.InvariantCulture, $"I{time.GetLocalNow():MMdd HH:mm:ss.ffffff} {Environment.ProcessId,7} mk] {text}"));
}
