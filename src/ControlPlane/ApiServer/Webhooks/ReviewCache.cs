using System.Security.Cryptography;

namespace MiniKube.ControlPlane.ApiServer.Webhooks;

/// <summary>The answers of a webhook, by the digest of the question, so that no token is kept. Those who ask the same at the same time
/// share one call, which does not end if they leave. Thread-safe.</summary>
/// <param name="ask">Must end in a limited time. A failure is an answer too, with a lifetime of zero.</param>
/// <param name="busy">The answer while too many calls are pending.</param>
/// <param name="isRefusal">Anybody can cause refusals. So they are dropped first when the cache is full, and some calls are reserved for
/// questions that were accepted before.</param>
internal sealed class ReviewCache<T>(
    Func<byte[], Task<(T Answer, TimeSpan Lifetime)>> ask, T busy, Func<T, bool> isRefusal, TimeProvider time)
{
    private const int MaxAnswers = 10_000;
    private const int MaxPending = 500;

    /// <summary>A question is kept until it is answered, so a large one counts as several calls.</summary>
    private const int BytesPerCall = 64 * 1024;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, (T Answer, long At, TimeSpan Lifetime)> _answers = new(StringComparer.Ordinal);
    private readonly Dictionary<string, Task<T>> _pending = new(StringComparer.Ordinal);
    private int _calls;

    public ValueTask<T> GetAsync(byte[] question, CancellationToken cancellationToken)
    {
        string key = Convert.ToBase64String(SHA256.HashData(question));
        lock (_gate)
        {
            if (_answers.TryGetValue(key, out var known) && time.GetElapsedTime(known.At) < known.Lifetime) return new(known.Answer);
            if (!_pending.TryGetValue(key, out Task<T>? call))
            {
                var wasAccepted = known.Lifetime > TimeSpan.Zero && !isRefusal(known.Answer);
                if (_calls >= (wasAccepted ? 2 * MaxPending : MaxPending)) return new(busy);
                _calls += CallsOf(question);
                _pending[key] = call = AskAsync(key, question);
            }
            return new(call.WaitAsync(cancellationToken));
        }
    }

    private async Task<T> AskAsync(string key, byte[] question)
    {
        await Task.Yield();
        try
        {
            var (answer, lifetime) = await ask(question);
            lock (_gate)
            {
                if (_answers.Count >= MaxAnswers) MakeRoom();
                if (lifetime > TimeSpan.Zero) _answers[key] = (answer, time.GetTimestamp(), lifetime);
            }
            return answer;
        }
        finally
        {
            lock (_gate)
            {
                _pending.Remove(key);
                _calls -= CallsOf(question);
            }
        }
    }

    private static int CallsOf(byte[] question) => 1 + (question.Length / BytesPerCall);

    private void MakeRoom()
    {
        var leastUseful = _answers.OrderByDescending(a => isRefusal(a.Value.Answer)).ThenBy(a => a.Value.At).Take(MaxAnswers / 10);
        foreach (var (key, _) in leastUseful.ToList()) _answers.Remove(key);
    }
}
