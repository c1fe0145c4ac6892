using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;
using MiniKube.ControlPlane.ApiServer.Http.Reading;
using MiniKube.ControlPlane.ApiServer.Http.Writing;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Fuzzing.Tests.Engine;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Node.Kubelet.Server;

namespace MiniKube.Fuzzing.Tests.Surfaces;

/// <summary>Query strings, read as a list, a watch, a write, and a request for a log or a session.</summary>
internal sealed class Queries : ISurface
{
    private static readonly DateTimeOffset Now = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public IReadOnlyList<byte[]> Corpus { get; } = [.. new[]
    {
        "?labelSelector=app%3Dweb,tier%20in%20(a,b),!x,y%20notin%20(c),z!%3D1,n%3E5&fieldSelector=metadata.name%3Dweb,spec.nodeName!%3Dn1&limit=5",
        "?continue=" + new ContinueToken(17, "default/web").Encode() + "&limit=500",
        "?watch=true&resourceVersion=12&resourceVersionMatch=NotOlderThan&sendInitialEvents=true&allowWatchBookmarks=1&timeoutSeconds=300",
        "?dryRun=All&fieldManager=kubectl&fieldValidation=Strict&force=true",
        "?container=main&follow=true&sinceSeconds=10&tailLines=5&limitBytes=100&timestamps=true&stream=Stdout",
        "?sinceTime=2026-01-01T00:00:00Z&command=sh&command=-c&stdin=1&stdout=true&tty=false",
    }.Select(Encoding.UTF8.GetBytes)];

    public IReadOnlyList<string> Words { get; } =
    [
        "&", "=", ",", "%", "!", "(", ")", " in ", " notin ", "==", "!=", ">", "<", "\\", "\\,", "labelSelector=", "fieldSelector=",
        "continue=", "resourceVersion=", "sinceSeconds=", "sinceTime=", "limit=", "timeoutSeconds=",
        "a.b/c", new string('x', 64), "2026-13-01T00:00:00Z", "9999-12-31T23:59:59+14:00", "eyJ2IjoibWV0YS5rOHMuaW8vdjEi",
    ];

    public ValueTask<string> TakeAsync(byte[] input)
    {
        var query = new QueryCollection(QueryHelpers.ParseQuery(Encoding.UTF8.GetString(input)));
        var answers = new[]
        {
            () => Read(query), () => Write(query), () => Parsed(() => LogOptions.Parse(query, Now)),
            () => (object)SessionRequest.Parse(query, SessionKind.Exec),
        };
        return new(string.Join(" | ", answers.Select(Answer)));
    }

    private static string Answer(Func<object> read)
    {
        try
        {
            read();
            return "ok";
        }
        catch (StatusException e) when (e.Code < 500 || e.IsUnclassified)
        {
            return Refusal.Of(e.Message);
        }
        catch (RequestException e)
        {
            return Refusal.Of(e.Message);
        }
    }

    private static object Read(QueryCollection query)
    {
        var list = ListQuery.Read(query);
        Selection.Check(list);
        _ = list.Revision;
        if (list.Continue.Length > 0) ContinueToken.Decode(list.Continue);
        return Parsed(() => (Selector.Parse(list.LabelSelector), FieldSelector.Parse(list.FieldSelector)));
    }

    /// <summary>For the parsers whose callers turn this exception into a refusal. From any other reader, it is a crash.</summary>
    private static object Parsed(Func<object> parse)
    {
        try
        {
            return parse();
        }
        catch (FormatException e)
        {
            throw ApiErrors.BadRequest(e.Message, e);
        }
    }

    private static object Write(QueryCollection query) => WriteQuery.Read(query, "PatchOptions", isApply: query.ContainsKey("force"));
}
