using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Configuration;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Cel;
using MiniKube.Machinery.Api.Selectors;

namespace MiniKube.ControlPlane.ApiServer.Authorization;

/// <summary>A request as the <c>spec</c> of a SubjectAccessReview, for webhooks and their match conditions.</summary>
internal static class ReviewDocument
{
    private static readonly CelType Text = CelType.String;

    private static readonly CelType SelectorType = ConfiguredExpression.Object("kubernetes.SelectorAttributes", ("rawSelector", Text),
        ("requirements", CelType.List(ConfiguredExpression.Object("kubernetes.SelectorRequirement",
            ("key", Text), ("operator", Text), ("values", CelType.List(Text))))));

    private static readonly CelEnvironment Environment = CelEnvironment.Kubernetes.With(new CelVariable("request",
        ConfiguredExpression.Object("kubernetes.SubjectAccessReviewSpec",
            ("user", Text), ("uid", Text), ("groups", CelType.List(Text)), ("extra", CelType.Map(Text, CelType.List(Text))),
            ("nonResourceAttributes", ConfiguredExpression.Object("kubernetes.NonResourceAttributes", ("path", Text), ("verb", Text))),
            ("resourceAttributes", ConfiguredExpression.Object("kubernetes.ResourceAttributes",
                ("namespace", Text), ("verb", Text), ("group", Text), ("version", Text), ("resource", Text), ("subresource", Text),
                ("name", Text), ("fieldSelector", SelectorType), ("labelSelector", SelectorType))))));

    /// <exception cref="ConfigurationException">The expression is not valid.</exception>
    public static CelProgram Condition(string expression, string field) => Environment.Compile(expression, field, CelKind.Bool);

    public static JsonObject Of(AuthorizationAttributes a)
    {
        JsonObject spec = a.User.ToDocument("user");
        if (a.IsResourceRequest) spec["resourceAttributes"] = Resource(a);
        else spec["nonResourceAttributes"] = new JsonObject { ["path"] = a.Path, ["verb"] = a.Verb };
        return spec;
    }

    private static JsonObject Resource(AuthorizationAttributes a)
    {
        var resource = new JsonObject
        {
            ["namespace"] = a.Namespace,
            ["verb"] = a.Verb,
            ["group"] = a.Group,
            ["version"] = a.Version,
            ["resource"] = a.Resource,
            ["subresource"] = a.Subresource,
            ["name"] = a.Name,
        };
        AddSelector(resource, "fieldSelector", () => FieldSelector.Parse(a.FieldSelector).Requirements
            .Select(r => Requirement(r.Field, r.Negated ? "NotIn" : "In", [r.Value])));
        AddSelector(resource, "labelSelector", () => Selector.Parse(a.LabelSelector).Requirements
            .Where(r =>
                r.Operator is SelectorOperator.In or SelectorOperator.NotIn or SelectorOperator.Exists or SelectorOperator.DoesNotExist)
            .Select(r => Requirement(r.Key, r.Operator.ToString(), r.Values)));
        return resource;
    }

    /// <summary>Requirements only narrow a request, so it is safe to leave out those that cannot be expressed.</summary>
    private static void AddSelector(JsonObject resource, string name, Func<IEnumerable<JsonNode>> parse)
    {
        try
        {
            if (parse().ToArray() is { Length: > 0 } all) resource[name] = new JsonObject { ["requirements"] = new JsonArray(all) };
        }
        catch (FormatException)
        {
            // The request is refused for this later.
        }
    }

    private static JsonNode Requirement(string key, string relation, IEnumerable<string> values) =>
        new JsonObject { ["key"] = key, ["operator"] = relation, ["values"] = new JsonArray([.. values.Select(v => (JsonNode)v)]) };
}
