using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.ControlPlane.ApiServer.FlowControl;

/// <summary>Defaults can make an object a hundred times as large. They count as <see cref="LongWork"/> after <see cref="ManySteps"/>.
/// </summary>
internal static class ExpensiveDefaults
{
    private const int ManySteps = 32 * 1024;

    /// <returns>Whether anything was written.</returns>
    public static bool Apply(JsonObject document, SchemaNode schema)
    {
        var budget = new SchemaBudget(ManySteps);
        bool filled = Defaulter.Apply(document, schema, budget);
        return (budget.IsExceeded && LongWork.Decoding.InTurn(() => Defaulter.Apply(document, schema))) || filled;
    }
}
