using System.Globalization;
using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Http.Pipeline;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Testing.Host.Api;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Host.Journal;

/// <summary><c>GET /testing/writes</c> returns the latest writes and forbidden reads, oldest first, and <c>GET /testing/reads</c> what each
/// user lists and watches. Query parameters select among them.</summary>
internal static class JournalRoutes
{
    private static readonly Dictionary<string, Func<JournalEntry, string>> Members = new(StringComparer.Ordinal)
    {
        ["user"] = write => write.User,
        ["userAgent"] = write => write.UserAgent,
        ["verb"] = write => write.Verb,
        ["resource"] = write => write.Resource,
        ["subresource"] = write => write.Subresource,
        ["namespace"] = write => write.Namespace,
        ["name"] = write => write.Name,
        ["changed"] = write => write.Changed ? "true" : "false",
        ["refused"] = write => write.Code >= 400 ? "true" : "false",
        ["heartbeat"] = write => write.Heartbeat ? "true" : "false",
    };

    private static readonly PathString[] Interventions = ["/testing/pod-rules", "/testing/nodes"];

    public static RequestJournal AddTo(TestingApi api)
    {
        var journal = new RequestJournal(TimeProvider.System);
        api.InsertBefore("routing", new Stage("journal", new JournalStage(journal, api.Server.Storage).RunAsync));
        api.InsertBefore("audit", Stage.Of("interventions", exchange =>
        {
            if (exchange.Http.Request is { Method: not "GET", Path: var path } && Array.Exists(Interventions, path.StartsWithSegments))
                journal.AddIntervention();
        }));
        api.Map("GET", "writes", (exchange, _) => Task.FromResult<object>(Writes(journal, exchange.Http.Request.Query)));
        api.Map("GET", "reads", (exchange, _) => Task.FromResult<object>(Reads(journal, exchange.Http.Request.Query)));
        return journal;
    }

    /// <summary><c>after</c> is a sequence number, and <c>limit</c> keeps the newest of the selected writes.</summary>
    private static WriteList Writes(RequestJournal journal, IQueryCollection query)
    {
        RefuseOthers(query, [.. Members.Keys, "after", "limit"]);
        if (Array.Find(["changed", "refused", "heartbeat"], name => (string?)query[name] is not (null or "true" or "false")) is { } flag)
            throw ApiErrors.BadRequest($"{flag} must be true or false");
        var (sequence, filters) = (journal.Sequence, Members.Where(member => query.ContainsKey(member.Key)).ToList());
        var selected = journal.Writes(Number(query, "after") ?? 0).Where(write => filters.TrueForAll(f => query[f.Key] == f.Value(write)));
        return new(selected.TakeLast((int)Math.Min(Number(query, "limit") ?? int.MaxValue, int.MaxValue)), sequence);
    }

    private static ItemList<ResourceReads> Reads(RequestJournal journal, IQueryCollection query)
    {
        RefuseOthers(query, ["user"]);
        return new(journal.Reads(query["user"]));
    }

    private static void RefuseOthers(IQueryCollection query, string[] known)
    {
        if (query.Keys.Except(known, StringComparer.Ordinal).FirstOrDefault() is { } unknown)
            throw ApiErrors.BadRequest($"unknown parameter \"{unknown}\"; the parameters are {string.Join(", ", known)}");
    }

    private static long? Number(IQueryCollection query, string name) => (string?)query[name] is not { } text ? null
        : long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number
        : throw ApiErrors.BadRequest($"{name} must be a number that is not negative");
}
