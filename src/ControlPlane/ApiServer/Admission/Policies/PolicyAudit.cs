using System.Text;
using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Audit;
using MiniKube.ControlPlane.ApiServer.Storage;

namespace MiniKube.ControlPlane.ApiServer.Admission.Policies;

/// <summary>Collects what the validating policies of one request add to its audit event.</summary>
internal sealed class PolicyAudit(AuditedRequest request)
{
    /// <summary>Of the failures, and of the values of each annotation.</summary>
    private const int MaxItems = 50;

    private readonly Dictionary<string, List<string>> _annotations = new(StringComparer.Ordinal);
    private readonly List<JsonObject> _failures = [];

    /// <summary>A policy is applied once for each binding and parameter, so an annotation can have several values.</summary>
    public Action<string, string> AnnotationsOf(string policy) => (key, value) =>
    {
        if (!_annotations.TryGetValue($"{policy}/{key}", out var values)) _annotations[$"{policy}/{key}"] = values = [];
        if (values.Count < MaxItems && !values.Contains(value)) values.Add(value);
    };

    public void Add(string policy, string binding, IReadOnlyList<string> actions, PolicyViolation violation)
    {
        if (!actions.Contains("Audit") || _failures.Count == MaxItems) return;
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
                $"[{string.Join(',', _failures.Select(f => Encoding.UTF8.GetString(ObjectCodec.ToBytes(f))))}]");
        foreach (var (key, values) in _annotations) request.Annotate(key, string.Join(", ", values));
    }
}
