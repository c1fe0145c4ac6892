using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Addons.Gateway.Planning;

/// <summary>Builds the conditions of a status. One that keeps its value keeps its time.</summary>
internal sealed class ConditionList(IKubeObject about, IReadOnlyList<Condition>? before, DateTimeOffset now)
{
    private const int MaxMessageLength = 2000;
    private readonly List<Condition> _conditions = [];

    /// <summary>Adds a condition that is true unless there is a problem. Its reason is then the same as its type.</summary>
    public ConditionList Unless(string type, Problem? problem) => Add(type, problem is null, problem ?? new Problem(type, ""));

    public ConditionList Add(string type, bool isTrue, Problem why)
    {
        var status = isTrue ? "True" : "False";
        var old = before?.FirstOrDefault(c => c.Type == type && c.Status == status && c.ObservedGeneration is not null);
        _conditions.Add(new Condition
        {
            Type = type,
            Status = status,
            ObservedGeneration = about.Metadata?.Generation,
            LastTransitionTime = old?.LastTransitionTime ?? new Time(now),
            Reason = why.Reason,
            Message = LongText.Shorten(why.Message, MaxMessageLength),
        });
        return this;
    }

    /// <summary>Includes the conditions of other controllers, whose types have a domain.</summary>
    public IReadOnlyList<Condition> ToList() => [.. _conditions, .. (before ?? []).Where(c => c.Type.Contains('/'))];
}
