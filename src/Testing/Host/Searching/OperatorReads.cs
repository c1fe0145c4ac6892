using System.Collections.Concurrent;
using MiniKube.ControlPlane.ApiServer.Http.Pipeline;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Testing.Host.Faults;
using MiniKube.Testing.Host.Journal;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Host.Searching;

/// <summary>Records an operator's gets and lists, so that a search can make each of them fail. Thread-safe.</summary>
internal sealed class OperatorReads(RequestJournal journal)
{
    private const int MaxReads = 10_000;

    private readonly ConcurrentQueue<JournalEntry> _reads = new();

    /// <summary>The first reads, oldest first. Each has the sequence number of the last write before it.</summary>
    public IReadOnlyList<JournalEntry> All => [.. _reads];

    /// <summary>Handles an authorized request of the operator.</summary>
    public Task RecordAsync(Exchange exchange, Handler next)
    {
        var isRead = exchange is { Verb: "get" or "list", IsLongRunning: false };
        return isRead && !ClientWrites.IsRoutine(exchange) ? ReadAsync(exchange, next) : next(exchange);
    }

    private async Task ReadAsync(Exchange exchange, Handler next)
    {
        try
        {
            await next(exchange);
            Add(exchange, exchange.Http.Response.StatusCode);
        }
        catch (StatusException e) when (e.Code == 404)
        {
            Add(exchange, e.Code);
            throw;
        }
    }

    /// <summary>Skips a request without a context, because this server does not serve its resource, and no fault would reach it.</summary>
    private void Add(Exchange exchange, int code)
    {
        if (exchange.Context is null || _reads.Count >= MaxReads) return;
        _reads.Enqueue(JournalStage.EntryOf(exchange, exchange.Verb) with { Sequence = journal.Sequence, Code = code });
    }
}
