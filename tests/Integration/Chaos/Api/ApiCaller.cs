using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace MiniKube.Integration.Tests.Chaos.Api;

/// <summary>A response, and the times of its request and arrival.</summary>
/// <param name="IsOld">Whether the response has a warning that it comes from the cache, because the store did not respond.</param>
internal sealed record ApiReply(string Server, int Code, JsonObject Body, bool IsOld, long Called, long Returned)
{
    public long? Revision => long.TryParse((string?)Body["metadata"]?["resourceVersion"], out var revision) ? revision : null;
}

/// <summary>Sends requests over one connection to one of the servers, and to the other one after an error.</summary>
internal sealed class ApiCaller(string name, ApiCluster cluster, ApiRecorder recorder, Random random) : IDisposable
{
    private readonly HttpClient _http = cluster.Connect();
    private int _server = random.Next(cluster.Servers.Count);

    public string Name => name;

    public ApiRecorder Recorder => recorder;

    public ApiServerSeat Server => cluster.Servers[_server];

    /// <summary>Whether the last request got 503 or 429, which promise that it has had no effect.</summary>
    public bool WasRefused { get; private set; }

    /// <summary>Null if the request was refused or its outcome is unknown. The next call goes to the other server.</summary>
    public async Task<ApiReply?> SendAsync(HttpMethod method, string path, string? body = null, string type = "application/json")
    {
        WasRefused = false;
        var (server, called) = (Server, Clients.Recorder.Now);
        try
        {
            using var request = new HttpRequestMessage(method, server.Url + path);
            if (body is not null)
                request.Content =
                    new ByteArrayContent(Encoding.UTF8.GetBytes(body)) { Headers = { ContentType = new MediaTypeHeaderValue(type) } };
            using var response = await _http.SendAsync(request);
            var answer = JsonNode.Parse(await response.Content.ReadAsStringAsync())!.AsObject();
            var reply = new ApiReply(server.Name, (int)response.StatusCode, answer, response.Headers.Contains("Warning"), called,
                Clients.Recorder.Now);
            if (reply.Revision is { } revision) recorder.Saw(revision);
            if (reply.IsOld) recorder.Add((string)response.Headers.GetValues("Warning").First());
            if (reply.Code is < 500 and not 429) return reply;
            WasRefused = reply.Code is 503 or 429;
            recorder.Add($"{reply.Code} {(string?)answer["message"]}");
            await Task.Delay(random.Next(800)); // Many writes with unknown outcomes would make the check slow.
            if (reply.Code == 500) recorder.Problems.Enqueue($"{name} saw {answer.ToJsonString()}");
        }
        catch (Exception e) when (e is HttpRequestException or IOException or OperationCanceledException or JsonException)
        {
            recorder.Add(e is HttpRequestException h ? $"{h.HttpRequestError}" : e.GetType().Name);
        }

        await MoveAsync();
        return null;
    }

    /// <summary>The lines of a watch, until it ends or is cancelled.</summary>
    public async IAsyncEnumerable<JsonObject> WatchAsync(string path,
        [System.Runtime.CompilerServices.EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var response = await _http.GetAsync(Server.Url + path, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
        if (!response.IsSuccessStatusCode) throw new HttpRequestException($"{(int)response.StatusCode}");
        using var lines = new StreamReader(await response.Content.ReadAsStreamAsync(cancellationToken));
        while (await lines.ReadLineAsync(cancellationToken) is { } line) yield return JsonNode.Parse(line)!.AsObject();
    }

    /// <summary>Switches to the other server after a short delay.</summary>
    public async Task MoveAsync()
    {
        _server = (_server + 1) % cluster.Servers.Count;
        await Task.Delay(50);
    }

    public void Dispose() => _http.Dispose();
}
