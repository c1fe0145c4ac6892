using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Patch;

namespace MiniKube.Integration.Tests.Answers;

/// <summary>Sends requests to an API server, one after the other.</summary>
internal static class Conversation
{
    /// <returns>The normalized answers.</returns>
    public static async Task<List<Exchange>> RunAsync(HttpClient http, IEnumerable<Request> requests)
    {
        List<Exchange> exchanges = [];
        foreach (Request request in requests)
        {
            using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(5));
            JsonObject answer = await SendAsync(http, request);
            while (request.Until is { } text && !answer.ToJsonString().Contains(text, StringComparison.Ordinal))
            {
                await Task.Delay(50, patience.Token);
                answer = await SendAsync(http, request);
            }

            if (request.OnlyRows) answer["body"] = new JsonObject { ["rows"] = answer["body"]!["rows"]?.DeepClone() };
            exchanges.Add(new Exchange(request, Normalization.Apply(answer)!));
        }

        return exchanges;
    }

    private static async Task<JsonObject> ReadAsync(HttpClient http, string path) =>
        (await SendAsync(http, new Request("", "GET", path)))["body"]!.DeepClone().AsObject();

    private static async Task<JsonObject> SendAsync(HttpClient http, Request request)
    {
        JsonNode? body = request.Body;
        if (request.ReadsFirst)
            body = MergePatch.Apply(await ReadAsync(http, request.Path), body);
        using var message = new HttpRequestMessage(new HttpMethod(request.Method), request.Path);
        message.Headers.Add("Accept", request.Accept);
        message.Headers.Add("User-Agent", "compare");
        if (body is not null)
            message.Content = new StringContent(body.ToJsonString()) { Headers = { ContentType = new(request.ContentType) } };
        using HttpResponseMessage response = await http.SendAsync(message);
        string text = await response.Content.ReadAsStringAsync();
        IEnumerable<string> warnings = response.Headers.NonValidated.TryGetValues("Warning", out var values) ? values : [];
        return new JsonObject
        {
            ["code"] = (int)response.StatusCode,
            ["warnings"] = string.Join('\n', warnings),
            ["body"] = text.StartsWith('{') ? JsonNode.Parse(text) : text,
        };
    }
}
