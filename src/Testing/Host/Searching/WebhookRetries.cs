using System.Collections.Concurrent;
using System.Text.Json;
using MiniKube.ControlPlane.ApiServer.Webhooks;
using MiniKube.Machinery.Api.Records;
using MiniKube.Testing.Host.Faults;
using MiniKube.Testing.Host.Journal;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Host.Searching;

/// <summary>Repeats the calls of webhooks that a search has spoiled, by stopping the operator or with a fault. The client only sees a slow
/// request. So no step fails, no controller backs off, and no object gets past a webhook whose failures are ignored.</summary>
internal sealed class WebhookRetries(RequestJournal journal, FaultSet faults)
{
    /// <summary>How often a call is repeated although the operator seems well. It may just have ended, or may start its server last.
    /// </summary>
    private const int MaxRepeats = 20;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    /// <summary>For caches to catch up after a fault. client-go waits up to 1.6 seconds before it replaces an expired watch.</summary>
    private static readonly TimeSpan Recovery = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<string, bool> _hasAnswered = new(StringComparer.Ordinal);

    public OperatorState Operator { get; set; } = new("", false, []);

    public List<string> Dead => [.. _hasAnswered.Where(webhook => !webhook.Value).Select(webhook => webhook.Key)];

    private bool IsDisturbed =>
        Operator.IsDown || faults.All.Any(fault => fault.CutsOff || fault is WatchFault { State: FaultState.Active, Fired: > 0 });

    private int Fired => faults.All.Sum(fault => fault.Fired);

    /// <summary>A denial after a fault counts if the webhook repeats it when the operator has recovered.</summary>
    public async Task<byte[]> CallAsync(InterceptedCall call, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, faults.Stopping);
        var answer = await ReachAsync(call, stop.Token);
        if (Fired == 0 || !IsDenial(answer) || IsOfOperator(call)) return answer;
        while (IsDisturbed) await HoldAsync(stop.Token);
        await Task.Delay(Recovery, faults.Time, stop.Token);
        return await ReachAsync(call, stop.Token);
    }

    private async Task<byte[]> ReachAsync(InterceptedCall call, CancellationToken cancellationToken)
    {
        var url = call.Url.ToString();
        for (var repeats = 0; ;)
        {
            try
            {
                var answer = await call.PostAsync();
                _hasAnswered[url] = true;
                return answer;
            }
            catch (WebhookException e)
            {
                // The operator's start must not wait for the operator.
                if (Operator.IsDown && IsOfOperator(call)) throw;
                var isAlive = _hasAnswered.GetValueOrDefault(url, !Operator.DeadWebhooks.Contains(url));
                if (isAlive && IsDisturbed) await HoldAsync(cancellationToken);
                else if (isAlive && e.InnerException is not OperationCanceledException && repeats++ < MaxRepeats)
                    await Task.Delay(Pause, faults.Time, cancellationToken);
                else
                {
                    _hasAnswered.TryAdd(url, false);
                    throw;
                }
            }
        }
    }

    /// <summary>The cluster can come to rest meanwhile, which ends the fault.</summary>
    private async Task HoldAsync(CancellationToken cancellationToken)
    {
        journal.CountHeld(1);
        try
        {
            await Task.Delay(Pause, faults.Time, cancellationToken);
        }
        finally
        {
            journal.CountHeld(-1);
        }
    }

    private bool IsOfOperator(InterceptedCall call) => TextAt(call.Review, "request", "userInfo", "username") == Operator.User;

    private static bool IsDenial(byte[] answer) =>
        TextAt(answer, "response", "allowed") != bool.TrueString && TextAt(answer, "response", "result", "status") != "Success";

    private static string? TextAt(ReadOnlyMemory<byte> json, params string[] path)
    {
        try
        {
            using var document = JsonDocument.Parse(json, ApiJson.ReadingDocuments);
            var at = document.RootElement;
            return Array.TrueForAll(path, name => at.ValueKind == JsonValueKind.Object && at.TryGetProperty(name, out at)) ? $"{at}" : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
