using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Objects.Protections;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.ControlPlane.ApiServer.Requests.Protections;

/// <summary>Defaults can make an object a hundred times as large, and a schema can have thousands of checks for each value. Both count
/// as <see cref="LongWork"/> after <see cref="ManySteps"/>.</summary>
internal static class ExpensiveSchemas
{
    private const int ManySteps = 32 * 1024;

    public static string NamespaceOf(JsonObject document) => new ApiObject(document).Metadata.Namespace;

    /// <param name="memory">Counts a large object toward the user's memory limit before it is queued.</param>
    /// <returns>Whether anything was written.</returns>
    /// <exception cref="OperationCanceledException">The request has ended before its turn.</exception>
    public static bool Default(
        JsonObject document, SchemaNode schema, IRequestMemory? memory = null, CancellationToken cancellationToken = default)
    {
        var budget = new SchemaBudget(ManySteps);
        bool filled = Defaulter.Apply(document, schema, budget);
        if (!budget.IsExceeded)
            return filled;
        memory?.Hold(ObjectWeight.Of(ApiLimits.ObjectBytes, values: 0));
        return LongWork.Decoding.InTurn(NamespaceOf(document), () => Defaulter.Apply(document, schema), cancellationToken) || filled;
    }

    /// <param name="old">Null for a new object.</param>
    /// <exception cref="OperationCanceledException">The request has ended before the turn of an expensive check.</exception>
    public static IReadOnlyList<FieldError> Validate(
        JsonObject document, JsonObject? old, SchemaNode schema, CancellationToken cancellationToken)
    {
        SchemaBudget? trial = schema.IsStructural ? new(ManySteps) : null;
        IReadOnlyList<FieldError> errors = Run(trial);
        return trial is { IsExceeded: true }
            ? LongWork.Expressions.InTurn(NamespaceOf(document), () => Run(null), cancellationToken)
            : errors;

        IReadOnlyList<FieldError> Run(SchemaBudget? budget) => old is null
            ? SchemaValidator.Validate(document, schema, budget)
            : SchemaValidator.ValidateUpdate(document, old, schema, budget);
    }
}
