using MiniKube.Machinery.Api.Cel.Syntax;

namespace MiniKube.Machinery.Api.Cel.Evaluation;

/// <summary>Makes the tree that is evaluated from one that was checked.</summary>
internal static class Planner
{
    /// <summary>This many levels fit into the stack space that a successful check leaves.</summary>
    private const int UncheckedDepth = 32;

    public static Node Plan(Expression expression) =>
        expression.Depth > UncheckedDepth ? new StackCheckNode(NodeOf(expression)) : NodeOf(expression);

    private static Node NodeOf(Expression expression) => expression switch
    {
        LiteralExpression literal => new ConstantNode(literal.Value),
        NameExpression name => Plan(name.Symbol!),
        SelectExpression { Symbol: { } symbol } => Plan(symbol),
        SelectExpression { Mode: SelectMode.Presence } test => new PresenceNode(Plan(test.Operand), test.Field),
        SelectExpression select => new SelectNode(Plan(select.Operand), select.Field, select.Mode == SelectMode.Optional),
        CallExpression call => Plan(call),
        ListExpression list => new ListNode([.. list.Elements.Select(e => (Plan(e.Value), e.IsOptional))]),
        MapExpression map => new MapNode([.. map.Entries.Select(e => (Plan(e.Key), Plan(e.Value), e.IsOptional))]),
        ObjectExpression created => new MapNode(
            [.. created.Fields.Select(f => ((Node)new ConstantNode(f.Name), Plan(f.Value.Value), f.Value.IsOptional))], created.Name),
        LoopExpression loop => new LoopNode(loop, Plan(loop.Range), loop.Filter is null ? null : Plan(loop.Filter), Plan(loop.Body)),
        BindExpression bind => new BindNode(bind.Variable.Slot, Plan(bind.Value), Plan(bind.Body)),
        OptionalMapExpression map => new OptionalMapNode(map, Plan(map.Target), Plan(map.Body)),
        _ => throw new InvalidOperationException($"The checker let {expression.GetType().Name} pass."),
    };

    private static Node Plan(Symbol symbol) => symbol switch
    {
        InputVariable input => new InputNode(input.Index),
        LocalVariable local => new LocalNode(local.Slot),
        _ => new ConstantNode(((ConstantSymbol)symbol).Value),
    };

    private static Node Plan(CallExpression call)
    {
        var arguments = call.Operands.Select(Plan).ToArray();
        return call.Function switch
        {
            "_&&_" => new LogicNode(arguments, decisive: false),
            "_||_" => new LogicNode(arguments, decisive: true),
            "_?_:_" => new ConditionalNode(arguments[0], arguments[1], arguments[2]),
            "or" or "orValue" => new AlternativeNode(arguments[0], arguments[1], unwraps: call.Function == "orValue"),
            _ => new CallNode(call.Function, [.. call.Overloads], arguments),
        };
    }
}
