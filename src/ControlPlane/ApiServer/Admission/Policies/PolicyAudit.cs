using System.Text;
using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Audit;
using MiniKube.ControlPlane.ApiServer.Objects;

namespace MiniKube.ControlPlane.ApiServer.Admission.Policies;

/// <summary>Collects what the validating policies of one request add to its audit event.</summary>
internal sealed class PolicyAudit(AuditedRequest request)
{
    /// <summary>Of the failures, and of the values of each annotation.</summary>
    private const int MaxItems = 50;

    /// <summary>The maximum total length of all failures and annotation values.</summary>
    private const int MaxText = 128 * 1024;

    private readonly Dictionary<string, List<string>> _annotations = new(StringComparer.Ordinal);
    private readonly List<JsonObject> _failures = [];
    private int _text;

    /// <summary>A policy is applied once for each binding and parameter, so an annotation can have several values.</summary>
    public Action<string, string> AnnotationsOf(string policy) => (key, value) =>
    {
        if (!_annotations.TryGetValue($"{policy}/{key}", out var values)) _annotations[$"{policy}/{key}"] = values = [];
        if (!values.Contains(value) && TryReserve(values.Count, value)) values.Add(value);
    };

    public void Add(string policy, string binding, IReadOnlyList<string> actions, PolicyViolation violation)
    {
        if (!actions.Contains("Audit") || !TryReserve(_failures.Count, violation.Message)) return;
        _failures.Add(new JsonObject
        {
            ["message"] = violation.Message,
            ["policy"] = policy,
            ["binding"] = binding,
            ["expressionIndex"] = violation.Index,
            ["validationActions"] = new JsonArray([.. actions.Select(a => (JsonNode)a)]),
        });
    }

    public void Publish()
    {
        if (_failures.Count > 0)
            request.Annotate("validation.policy.admission.k8s.io/validation_failure",
                $"[{string.Join(',', _failures.Select(f => Encoding.UTF8.GetString(ObjectJson.ToBytes(f))))}]");
        foreach (var (key, values) in _annotations) request.Annotate(key, string.Join(", ", values));
    }

    /// <summary>The first item of each list is always kept, so that long values cannot hide other annotations.</summary>
    private bool TryReserve(int count, string text)
    {
        var fits = count == 0 || (count < MaxItems && _text + text.Length <= MaxText);
        if (fits) _text += text.Length;
        else request.Annotate(AuditedRequest.Truncated, "true");
        return fits;
    }
}
