using System.Text;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.ApiRegistration;

namespace MiniKube.ControlPlane.ApiServer.Resources.ApiRegistration;

/// <summary>Whether an aggregated API can be used, in the words of the condition <c>Available</c>.</summary>
public sealed record Availability(bool IsAvailable, string Reason, string Message)
{
    private const int LongestMessage = 1024;

    public static Availability Local { get; } = new(true, "Local", "Local APIServices are always available");

    public static Availability Passed { get; } = new(true, "Passed", "all checks passed");

    /// <param name="message">It is cut off, because it can quote a whole response, and has to fit into the APIService.</param>
    public static Availability No(string reason, string message) => new(false, reason,
        string.Concat(message.EnumerateRunes().Take(LongestMessage).Select(r => Rune.IsControl(r) ? new Rune(' ') : r)));
}

internal static class AvailabilityCondition
{
    private const string Type = "Available";

    /// <summary>The object with this condition; the same reference if it has it already.</summary>
    public static APIService With(this APIService service, Availability availability, DateTimeOffset now)
    {
        string status = availability.IsAvailable ? "True" : "False";
        IReadOnlyList<APIServiceCondition> all = service.Status?.Conditions ?? [];
        APIServiceCondition? old = all.FirstOrDefault(c => c.Type == Type);
        if (old is not null && (old.Status, old.Reason, old.Message) == (status, availability.Reason, availability.Message))
            return service;
        var condition = new APIServiceCondition
        {
            Type = Type,
            Status = status,
            Reason = availability.Reason,
            Message = availability.Message,
            LastTransitionTime = old?.Status == status ? old.LastTransitionTime : new Time(now),
        };
        return service with
        {
            Status = (service.Status ?? new APIServiceStatus()) with { Conditions = [.. all.Where(c => c.Type != Type), condition] },
        };
    }
}
