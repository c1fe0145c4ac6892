using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Formats;

namespace MiniKube.Cli.Mk.Resources;

/// <summary>Requests to the API server that the user chose by kubeconfig, context and namespace. Failed requests throw
/// <see cref="StatusException"/> with the server's Status. Each warning of the server is printed once, to standard error.</summary>
public sealed partial class ApiSession(KubeClient client, string ns, bool named = false) : IAsyncDisposable
{
    /// <summary>Lists are read in parts of this many objects, as kubectl reads them, so that a large one does not strain the server.
    /// </summary>
    private const int PageSize = 500;

    private readonly HashSet<string> _warned = [];

    /// <summary>The namespace of <c>-n</c>, else of the context, else <c>default</c>.</summary>
    public string Namespace { get; } = ns;

    /// <summary>The user named the namespace by <c>-n</c>.</summary>
    public bool NamespaceIsNamed { get; } = named;

    public KubeClient Client { get; } = client;

    /// <summary>Warnings that arrive while this is set are not printed, not even if the server repeats them later.</summary>
    public bool DiscardsWarnings { get; set; }

    /// <summary>The time of <c>--request-timeout</c>, which also ends a stream. Zero without it.</summary>
    public TimeSpan StreamTimeout { get; init; }

    public Task<JsonObject> GetAsync(string path, CancellationToken cancellationToken, string accept = "application/json") =>
        SendAsync(HttpMethod.Get, path, null, null, cancellationToken, accept);

    /// <summary>The object or list at <paramref name="path"/> as a typed record.</summary>
    public async Task<T> GetAsync<T>(string path, CancellationToken cancellationToken) =>
        ApiJson.FromDocument<T>(await GetAsync(path, cancellationToken));

    /// <summary>A whole list or table, however many parts it has.</summary>
    public async Task<JsonObject> ListAsync(string path, CancellationToken cancellationToken, string accept = "application/json")
    {
        Task<JsonObject> PageAsync(string? token) =>
            GetAsync(ApiPath.With(path, ApiPath.Parameter("continue", token), $"limit={PageSize}"), cancellationToken, accept);
        var list = await PageAsync(token: null);
        var member = list.ContainsKey("rows") ? "rows" : "items";
        for (var page = list; (string?)page["metadata"]?["continue"] is { Length: > 0 } token;)
        {
            page = await PageAsync(token);
            var more = page[member] as JsonArray ?? [];
            JsonNode?[] moved = [.. more];
            more.Clear();
            foreach (var item in moved) (list[member] ??= new JsonArray()).AsArray().Add(item);
        }

        return list;
    }

    /// <inheritdoc cref="ListAsync(string, CancellationToken, string)"/>
    public async Task<T> ListAsync<T>(string path, CancellationToken cancellationToken) =>
        ApiJson.FromDocument<T>(await ListAsync(path, cancellationToken));

    /// <summary>Follows a stream until it ends, or until <see cref="StreamTimeout"/> has passed.</summary>
    public async Task FollowAsync(Func<CancellationToken, Task> follow, CancellationToken cancellationToken)
    {
        using var limit = DurationOption.Limit(StreamTimeout);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            await follow(either.Token);
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            // As in kubectl, this is a success.
        }
    }

    /// <summary>Creates an object, and returns it as the server answers: a review comes back with its status.</summary>
    public async Task<T> CreateAsync<T>(string path, T item, CancellationToken cancellationToken)
        where T : class =>
        ApiJson.FromDocument<T>(await SendAsync(HttpMethod.Post, path, ApiJson.ToDocument(item), null, cancellationToken));

    /// <summary>Creates a manifest's object. The server would refuse the resourceVersion of an exported one, so it is not sent.</summary>
    public Task<JsonObject> CreateFromManifestAsync(string path, JsonObject manifest, CancellationToken cancellationToken)
    {
        var body = manifest.DeepClone();
        (body["metadata"] as JsonObject)?.Remove("resourceVersion");
        return SendAsync(HttpMethod.Post, path, body, null, cancellationToken);
    }

    public async Task<JsonObject> SendAsync(HttpMethod method, string path, JsonNode? body, string? contentType,
        CancellationToken cancellationToken, string accept = "application/json")
    {
        var (_, answer) = await ExchangeAsync(method, path, body, contentType, cancellationToken, accept);
        return answer;
    }

    /// <summary>As <see cref="SendAsync"/>, with the status code: 201 tells that something was created.</summary>
    public async Task<(int Status, JsonObject Body)> ExchangeAsync(HttpMethod method, string path, JsonNode? body, string? contentType,
        CancellationToken cancellationToken, string accept = "application/json")
    {
        var bytes = body is null ? default(ReadOnlyMemory<byte>) : Encode(body);
        var answer = await Client.Raw.SendAsync(method, path, bytes, body is null ? null : contentType ?? "application/json", accept,
            cancellationToken);
        Warn(answer);
        if (!answer.IsSuccess) throw new StatusException(StatusOf(answer));
        return ((int)answer.Status, JsonNode.Parse(answer.Body, documentOptions: ApiJson.ReadingDocuments)!.AsObject());
    }

    /// <summary>The answer as text, for logs and health.</summary>
    public async Task<RawStream> StreamAsync(string path, string? accept, CancellationToken cancellationToken) =>
        await Client.Raw.StreamAsync(HttpMethod.Get, path, accept, cancellationToken);

    public ValueTask DisposeAsync() => Client.DisposeAsync();

    /// <summary>Also valid as YAML, which the body of an apply is read as. YAML allows no unescaped control characters.</summary>
    private static byte[] Encode(JsonNode body) =>
        Encoding.UTF8.GetBytes(NotInYaml().Replace(SortedJson.Write(body), found => $"\\u{(int)found.Value[0]:x4}"));

    [GeneratedRegex(@"[\u007F-\u009F\uFEFF\uFFFE\uFFFF]")]
    private static partial Regex NotInYaml();

    private static Status StatusOf(RawResponse answer)
    {
        try
        {
            var status = ApiJson.Deserialize<Status>(answer.Body);
            if (status.Kind == "Status") return status;
        }
        catch (JsonException)
        {
            // not a Status: a proxy or a text endpoint answered
        }

        return new Status
        {
            StatusValue = "Failure",
            Code = (int)answer.Status,
            Message = Encoding.UTF8.GetString(answer.Body).Trim(),
        };
    }

    private void Warn(RawResponse answer)
    {
        if (!answer.Headers.TryGetValues("Warning", out var warnings)) return;
        foreach (var warning in warnings.Where(_warned.Add))
        {
            if (DiscardsWarnings) continue;
            var begin = warning.IndexOf('"');
            var text = begin >= 0 && warning.LastIndexOf('"') is var end && end > begin
                ? warning[(begin + 1)..end].Replace("\\\"", "\"", StringComparison.Ordinal)
                : warning;
            Console.Error.WriteLine("Warning: " + Encoding.UTF8.GetString(Encoding.Latin1.GetBytes(text))); // headers are read as Latin-1
        }
    }
}
